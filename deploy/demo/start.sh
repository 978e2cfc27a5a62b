#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Starts a local installation for the user's own company, and creates it on the first run. Its
# folder is outside build/, and it has its own ports, so neither `make clean` nor the demo affects
# it. Processes that are already running are left alone.
#
# environment: START_DIR (local), and the ports in lib.sh
set -euo pipefail
HERE=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
readonly HERE
export TALLY_DEMO_DIR=${START_DIR:-${HERE%/deploy/demo}/local}
export DEMO_BROKER_PORT=${DEMO_BROKER_PORT:-19792} DEMO_REDIS_PORT=${DEMO_REDIS_PORT:-19779}
export DEMO_HTTP_PORT=${DEMO_HTTP_PORT:-18281}
# shellcheck source=deploy/demo/lib.sh
. "$HERE/lib.sh"

wait_for_dashboard() {
	curl --fail --silent --noproxy '*' --max-time 5 --retry 60 --retry-delay 1 \
		--retry-connrefused --output /dev/null "http://127.0.0.1:$PAGE_PORT/readyz" ||
		die "the dashboard did not become ready; see $DEMO_DIR/dashboard/worker.log"
}

main() {
	local folder=${DEMO_DIR#"$PWD"/} was_open=no
	if [ -d "$DEMO_DIR/broker" ] && [ ! -s "$DEMO_DIR/broker.password" ]; then was_open=yes; fi
	build_programs true
	echo "Starting Kafka, Redis, the workers and the dashboard ..."
	"$HERE/up.sh" --empty >"$DEMO_DIR/start.log"
	wait_for_dashboard
	cat <<-EOF

		Setup page   $(page_link setup)
		Access       whoever has this link acts as finance
		Shell        source $(printf %q "$folder/env")
		Data         $folder/
		To stop the servers, run make down${START_DIR:+ START_DIR=$START_DIR}.
	EOF
	[ $was_open = no ] || cat <<-EOF

		Kafka and Redis now require passwords. Your producers and readers cannot connect until
		you give them the credentials in $folder/env.
	EOF
}

main
