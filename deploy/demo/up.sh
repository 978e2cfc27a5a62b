#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Starts the demo on this machine and leaves it running: broker, Redis, one process of each worker
# and the dashboard, all on 127.0.0.1. The first time it makes the sample company (sample.py), the
# topics, publishes the company and sends what happened in its last 12 months. Then customers go on
# buying (live.py). What runs already is left alone, so a second call mends what has died. `make
# down` ends it.
#
# usage: up.sh [--still|--empty]    --still: nothing is sent
#        --empty: no company is published, the servers get passwords, the token has the finance
#                 role, uploads can hash customers, events can be sent over HTTP, and the file env
#                 prepares a shell
#        environment: see lib.sh
set -euo pipefail
HERE=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
readonly HERE
# shellcheck source=deploy/demo/lib.sh
. "$HERE/lib.sh"
readonly LINK_KEY=$DEMO_DIR/link.key HASH_KEY=$DEMO_DIR/hash.key
readonly EVENT_TOKENS=$DEMO_DIR/event-tokens
readonly PROXY_SECRET=$DEMO_DIR/roles/secret MODE=${1:-}

# Prints the settings with which a program reaches the servers, as NAME=VALUE lines.
connection_settings() {
	local password
	echo "brokers=127.0.0.1:$BROKER_PORT"
	echo "redis.url=redis://127.0.0.1:$REDIS_PORT"
	kafka_login "$(password_of "$DEMO_DIR/broker")" | sed 's/^/kafka./'
	password=$(password_of "$DEMO_DIR/redis")
	if [ -n "$password" ]; then echo "redis.password=$password"; fi
}

write_config() { # FILE HTTP-PORT
	{ connection_settings && echo "http.address=127.0.0.1:$2"; } >"$1"
}

write_environment() {
	local name value
	kafka_login "$(password_of "$DEMO_DIR/broker")" >"$DEMO_DIR/kcat.conf"
	{
		connection_settings | while IFS='=' read -r name value; do
			name=${name//./_}
			echo "export TALLY_${name^^}=$value"
		done
		echo "export REDISCLI_AUTH=$(password_of "$DEMO_DIR/redis")"
		printf 'export KCAT_CONFIG=%q\n' "$DEMO_DIR/kcat.conf"
		echo "export TALLY_DASHBOARD_URL=http://127.0.0.1:$PAGE_PORT"
		printf 'export TALLY_DASHBOARD_LINK_KEY_FILE=%q\n' "$LINK_KEY"
		echo "export PATH=$(printf %q "$BIN"):\"\$PATH\""
	} >"$DEMO_DIR/env"
}

# Keeps the installation from the machine's other users. Processes that were started without the
# passwords are stopped first.
make_private() {
	umask 077
	chmod 700 "$DEMO_DIR"
	# The event tokens show that the key has been generated before.
	if [ -e "$EVENT_TOKENS" ] && [ ! -s "$HASH_KEY" ]; then
		die "$HASH_KEY is missing. Restore your copy, because with another key every hashed" \
			"customer counts as new. If none is hashed, run: openssl rand -hex 32 >$HASH_KEY"
	fi
	if [ ! -s "$DEMO_DIR/broker.password" ] || [ ! -s "$DEMO_DIR/redis.password" ]; then
		"$HERE/down.sh"
	fi
	make_secret "$DEMO_DIR/broker.password"
	make_secret "$DEMO_DIR/redis.password"
	make_secret "$HASH_KEY"
	make_secret "$DEMO_DIR/event.token"
	[ -e "$EVENT_TOKENS" ] ||
		echo "local:$(sha256sum <"$DEMO_DIR/event.token" | cut -c-64)" >"$EVENT_TOKENS"
	write_environment
}

publish_once() {
	if [ "$MODE" = --empty ]; then
		"$BIN/tallyctl" topics create --config "$DEMO_DIR/tally.conf" >"$DEMO_DIR/publish.log"
		return
	fi
	if [ -e "$DEMO_DIR/published" ] && [ -e "$DEMO_DIR/company.json" ]; then return 0; fi
	"$HERE/sample.py" make --folder "$DEMO_DIR"
	"$BIN/tallyctl" topics create --config "$DEMO_DIR/tally.conf" \
		--reference "$DEMO_DIR/company.json" >"$DEMO_DIR/publish.log" 2>&1 || {
		cat "$DEMO_DIR/publish.log" >&2
		die "the topics could not be created"
	}
	: >"$DEMO_DIR/published"
}

load_once() {
	[ ! -e "$DEMO_DIR/loaded" ] || return 0
	echo "Loading 12 months of the sample company ..."
	"$HERE/sample.py" load --folder "$DEMO_DIR" "${SERVERS[@]}"
	: >"$DEMO_DIR/loaded"
}

start_customers() {
	local dir=$DEMO_DIR/live
	mkdir -p "$dir"
	if local_pid "$dir" >/dev/null; then return 0; fi
	cp "$DEMO_DIR/company.json" "$dir/company.json"
	setsid "$HERE/live.py" --folder "$dir" "${SERVERS[@]}" </dev/null >"$dir/live.log" 2>&1 &
	echo $! >"$dir/pid"
}

make_secret() { # FILE
	[ ! -s "$1" ] || return 0
	(umask 077 && head -c 32 /dev/urandom | od -An -tx1 | tr -d ' \n' >"$1")
}

start_role_picker() {
	local dir=$DEMO_DIR/roles i
	if local_pid "$dir" >/dev/null; then return 0; fi
	port_must_be_free "$ROLES_PORT"
	setsid "$HERE/roles.py" --port "$ROLES_PORT" --dashboard-port "$PAGE_PORT" \
		--secret-file "$PROXY_SECRET" </dev/null >"$dir/roles.log" 2>&1 &
	echo $! >"$dir/pid"
	for ((i = 0; i < 600; i++)); do
		if port_answers "$ROLES_PORT"; then return 0; fi
		sleep 0.1
	done
	die "the role picker did not start; see $dir/roles.log"
}

start_worker() { # NAME HTTP-PORT
	local dir=$DEMO_DIR/$1
	mkdir -p "$dir"
	if local_pid "$dir" >/dev/null; then return 0; fi
	port_must_be_free "$2"
	write_config "$dir/tally.conf" "$2"
	if [ "$1" = dashboard ] && [ "$MODE" != --empty ]; then
		printf '%s = %s\n' http.token.file "$TOKEN" dashboard.link.key.file "$LINK_KEY" \
			dashboard.proxy.secret.file "$PROXY_SECRET" dashboard.users.file "$HERE/users.csv" \
			dashboard.sign.in.url "$ROLES_URL" dashboard.sign.out.url "$ROLES_URL" \
			>>"$dir/tally.conf"
	elif [ "$1" = dashboard ]; then
		printf '%s = %s\n' http.token.file "$TOKEN" dashboard.local.finance yes >>"$dir/tally.conf"
		printf '%s = %s\n' dashboard.link.key.file "$LINK_KEY" dashboard.hash.key.file "$HASH_KEY" \
			dashboard.event.tokens.file "$EVENT_TOKENS" >>"$dir/tally.conf"
	fi
	GLIBC_TUNABLES=${GLIBC_TUNABLES-glibc.malloc.hugetlb=1} \
		setsid "$BIN/tally-$1" --config "$dir/tally.conf" </dev/null >>"$dir/worker.log" 2>&1 &
	echo $! >"$dir/pid"
	wait_listening "$1" "$2" $!
}

fail_with_log() { # NAME PROBLEM
	tail -n 5 "$DEMO_DIR/$1/worker.log" >&2
	die "tally-$1 $2; see $DEMO_DIR/$1/worker.log"
}

wait_listening() { # NAME PORT PID
	local i
	for ((i = 0; i < 3000; i++)); do
		if port_answers "$2"; then return 0; fi
		kill -0 "$3" 2>/dev/null || fail_with_log "$1" "has stopped"
		sleep 0.02
	done
	fail_with_log "$1" "does not listen on port $2"
}

# An installation without events has no lag, so the lag does not reveal a process that has died.
require_running() {
	local name
	for name in "${WORKERS[@]}" dashboard; do
		local_pid "$DEMO_DIR/$name" >/dev/null || fail_with_log "$name" "has stopped"
	done
}

# wait_settled: until every shard has its owner and nothing is left to read.
wait_settled() {
	local name settled=yes
	"$BIN/tallyctl" lag --config "$DEMO_DIR/tally.conf" --wait --timeout 60 \
		>"$DEMO_DIR/lag.log" 2>&1 || settled=no
	require_running
	if [ $settled = yes ]; then return 0; fi
	for name in "${WORKERS[@]}"; do tail -n 5 "$DEMO_DIR/$name/worker.log" >&2; done
	cat "$DEMO_DIR/lag.log" >&2
	die "the workers did not become ready; their logs are in $DEMO_DIR"
}

main() {
	local port=$HTTP_PORT name
	case ${1:-} in
	'' | --still | --empty) ;;
	*) die "usage: up.sh [--still|--empty]" ;;
	esac
	build_programs true
	if [ "$MODE" = --empty ]; then make_private; fi
	start_broker
	"$ROOT/deploy/local/redis.sh" start "$DEMO_DIR/redis" "$REDIS_PORT"
	write_config "$DEMO_DIR/tally.conf" "$HTTP_PORT"
	publish_once
	for name in "${WORKERS[@]}"; do
		start_worker "$name" "$port"
		port=$((port + 1 == PAGE_PORT ? port + 2 : port + 1))
	done
	make_secret "$TOKEN"
	make_secret "$LINK_KEY"
	mkdir -p "$DEMO_DIR/roles"
	make_secret "$PROXY_SECRET"
	start_worker dashboard "$PAGE_PORT"
	wait_settled
	if [ "$MODE" = --empty ]; then return 0; fi
	start_role_picker
	if [ -z "${1:-}" ]; then
		load_once
		start_customers
	fi
	cat <<-EOF
		Dashboard    $ROLES_URL (choose a role)
		HTTP API     http://127.0.0.1:$PAGE_PORT/api/v1, token in ${TOKEN#"$PWD"/}
		Servers      Kafka on port $BROKER_PORT, Redis on $REDIS_PORT, workers from $HTTP_PORT
		CLI          ${BIN#"$PWD"/}/tallyctl top --config ${DEMO_DIR#"$PWD"/}/tally.conf
		To stop the servers, run make down.
	EOF
}

main "$@"
