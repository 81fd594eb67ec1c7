# SPDX-License-Identifier: Apache-2.0

"""The application of test/requests, with one connection of PyMySQL. Each request checks the state of the session.

Arguments: -until FILE HOST PORT SECRET_DIRECTORY write|read.
"""

import itertools
import pathlib
import random
import ssl
import sys
import time

import pymysql

PAUSE = 0.15
ZONE, MARK, FIRST_ID = "+05:45", "set once", 4711

until, host, port, directory, mode = sys.argv[2:]


class Session:
    def __init__(self):
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
        user, password, database = (pathlib.Path(directory, k).read_text() for k in ("username", "password", "database"))
        self.connection = pymysql.connect(host=host, port=int(port), user=user, password=password, database=database, ssl=tls)
        self.cursor = self.connection.cursor()
        self.cursor.execute("SET SESSION time_zone = %s, @mark = %s", (ZONE, MARK))
        self.cursor.execute("DO LAST_INSERT_ID(%s)", (FIRST_ID,))
        self.last_id = FIRST_ID

    def request(self, number, work):
        self.cursor.execute("SELECT @@session.time_zone, @mark, LAST_INSERT_ID(), @@session.autocommit")
        got, want = self.cursor.fetchone(), (ZONE, MARK, self.last_id, 0)
        if got != want:
            raise ValueError(f"the session has {got}, want {want}")
        step = self.write if mode == "write" else self.read
        first = step(number)
        time.sleep(work)
        if step(number) != first:
            raise ValueError("two reads of one transaction differ")
        self.connection.commit()

    def write(self, number):
        self.cursor.execute("INSERT INTO pymysql (request) VALUES (%s)", (number,))
        self.last_id = self.cursor.lastrowid

    def read(self, _):
        self.cursor.execute("SELECT MAX(id) FROM pymysql")
        return self.cursor.fetchone()


def main():
    session = None
    for number in itertools.count(1):
        if pathlib.Path(until).exists():
            return
        time.sleep(random.uniform(0, 2 * PAUSE))
        work, began, failure = 0.5 if number % 10 == 0 else 0.02, time.time(), ""
        try:
            session = session or Session()
            session.request(number, work)
        except (pymysql.Error, OSError, ValueError) as error:
            session, failure = None, f" {error!r}"
        now = time.time()
        print(f"{now * 1000:.0f},{number},{max(0, now - began - work) * 1000:.0f}{failure}", flush=True)


main()
