/* SPDX-License-Identifier: Apache-2.0 */
/*
 * tally-orders and tally-commissions while orders are archived and restored at random places among
 * their events.
 *
 * The archiver does what tallyctl archive does, only worse: it reads Redis as it is, be that an
 * older one, takes orders of any age and with timers, and appends its record much later. What comes
 * of it must be what the log makes without any such record.
 */
#ifndef TALLY_TESTS_SIM_ARCHIVE_APP_H
#define TALLY_TESTS_SIM_ARCHIVE_APP_H

#include "tests/sim/world.h"

extern const struct sim_app archive_app;

#endif
