#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
#
# The application of test/requests, with WordPress. Each request is one run of PHP, whose time counts as waiting.
# Arguments: -until FILE HOST PORT SECRET_DIRECTORY.
set -u
until=$2
export DB_HOST=$3:$4 DB_SECRET=$5

request() {
	php -d opcache.enable_cli=1 -d opcache.file_cache_only=1 -d "opcache.file_cache=$(dirname "$until")" \
		-d allow_url_fopen=0 -d disable_functions=mail,fsockopen,stream_socket_client \
		"$(dirname "$0")/wordpress/request.php" "$1" 2>&1
}

answer=$(request install)
[[ $answer == 'done' ]] || { echo "install WordPress: $answer" >&2 && exit 1; }
for ((number = 1; ; number++)); do
	[[ ! -e $until ]] || break
	sleep "0.$((RANDOM % 5))5"
	began=${EPOCHREALTIME//[.,]/} failure=
	answer=$(request "$number")
	[[ $answer == 'done' ]] || failure=" PHP: ${answer//$'\n'/ }"
	now=${EPOCHREALTIME//[.,]/}
	echo "$((now / 1000)),$number,$(((now - began) / 1000))$failure"
done
