#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# The application of test/requests, with one connection of the mysql client.
# Arguments: -until FILE HOST PORT SECRET_DIRECTORY.
set -u
until=$2 host=$3 port=$4 secret=$5
trap '' PIPE # otherwise a write to a client that has exited would end this script

# The client exits at its first error. The copies of its pipes stay open, so that the error can still be read.
connect() {
	coproc CLIENT {
		read -r # the copies exist
		MYSQL_PWD=$(<"$secret/password") exec "$KEELSON_MYSQL_BIN/mysql" --no-defaults --no-login-paths --skip-reconnect \
			--unbuffered --skip-column-names --protocol=tcp --ssl-mode=REQUIRED --host="$host" --port="$port" \
			--user="$(<"$secret/username")" "$(<"$secret/database")" 2>&1
	}
	pid=$!
	local output=${CLIENT[0]} input=${CLIENT[1]}
	exec {from}<&"$output" {to}>&"$input" {output}<&- {input}>&-
	echo >&"$to"
}

disconnect() {
	exec {from}<&- {to}>&-
	wait "$pid"
	pid=
}

# run STATEMENTS waits for their end. It sets failure if the client prints anything else.
run() {
	local answer
	echo "$1; SELECT 'done';" 2>/dev/null 1>&"$to"
	read -r -u "$from" answer
	[[ $answer == 'done' ]] || { failure=" ${answer:-the client has exited}" && false; }
}

pid=
for ((number = 1; ; number++)); do
	[[ ! -e $until ]] || break
	sleep "0.$((RANDOM % 3))5"
	work=$((number % 10 ? 20 : 500)) began=${EPOCHREALTIME//[.,]/} failure=
	insert="INSERT INTO mysql_client (request) VALUES ($number)"
	[[ $pid ]] || connect
	if ! { run "BEGIN; $insert" && sleep "${work}e-3" && run "$insert; COMMIT"; }; then
		disconnect
	fi
	now=${EPOCHREALTIME//[.,]/}
	waited=$(((now - began) / 1000 - work))
	echo "$((now / 1000)),$number,$((waited > 0 ? waited : 0))$failure"
done
[[ ! $pid ]] || disconnect
