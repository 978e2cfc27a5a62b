/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Only a login by OIDC brings libcurl into a process (curl.patch of deploy/setup/librdkafka). That
 * it logs in shows integration/tls.
 */
#include <dlfcn.h>

#include "common/adapters/kafka/kafka_client.h"
#include "tests/support/nobody.h"
#include "tests/unit/testing.h"

static bool has_curl(void)
{
	void *library = dlopen("libcurl.so.4", RTLD_NOW | RTLD_NOLOAD);

	if (library)
		dlclose(library);
	return library != NULL;
}

static void open_and_close(const struct kafka_property *properties, size_t count)
{
	struct kafka_options options = { .brokers = nobody() };
	struct kafka_client client = { .rk = NULL };
	rd_kafka_conf_t *conf;

	assert_true(rc_ok(kafka_conf_new(&options, &conf)));
	for (size_t i = 0; i < count; i++)
		assert_true(rc_ok(kafka_conf_put(conf, properties[i].name, properties[i].value)));
	assert_true(rc_ok(kafka_client_open(&client, RD_KAFKA_PRODUCER, conf)));
	kafka_client_close(&client);
}

static void it_is_loaded_for_oidc_alone(void **state)
{
	char url[64];
	const struct kafka_property oidc[] = {
		{ "security.protocol", "sasl_plaintext" },
		{ "sasl.mechanism", "OAUTHBEARER" },
		{ "sasl.oauthbearer.method", "oidc" },
		{ "sasl.oauthbearer.client.id", "tally" },
		{ "sasl.oauthbearer.client.secret", "of the client" },
		{ "sasl.oauthbearer.token.endpoint.url", url },
	};

	(void)state;
	snprintf(url, sizeof(url), "http://%s/token", nobody());
	open_and_close(NULL, 0);
	assert_false(has_curl());
	open_and_close(oidc, COUNT_OF(oidc));
	assert_true(has_curl());
}

static const struct CMUnitTest tests[] = {
	cmocka_unit_test(it_is_loaded_for_oidc_alone),
};
TESTING_MAIN(tests)
