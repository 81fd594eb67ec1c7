// SPDX-License-Identifier: Apache-2.0

// The application of test/requests, with the pool of mysql2 and prepared statements.
// Arguments: -until FILE HOST PORT SECRET_DIRECTORY.
'use strict';

const { existsSync, readFileSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const mysql = require('mysql2/promise');

const CLIENTS = 4;
const PAUSE_MS = 150;
const INSERT = 'INSERT INTO mysql2 (request) VALUES (?)';

const [until, host, port, directory] = process.argv.slice(3);
const secret = (key) => readFileSync(`${directory}/${key}`, 'utf8');
const pool = mysql.createPool({
  host, port, user: secret('username'), password: secret('password'), database: secret('database'),
  ssl: { rejectUnauthorized: false }, connectionLimit: CLIENTS,
});

async function transact(number, work) {
  const connection = await pool.getConnection();
  try {
    await connection.beginTransaction();
    await connection.execute(INSERT, [number]);
    await sleep(work);
    await connection.execute(INSERT, [number]);
    await connection.commit();
  } catch (error) {
    connection.destroy(); // otherwise the next BEGIN would commit half of this transaction
    throw error;
  }
  connection.release();
}

let numbers = 0;

async function client() {
  while (!existsSync(until)) {
    await sleep(Math.random() * 2 * PAUSE_MS);
    const number = ++numbers;
    const work = number % 10 === 0 ? 500 : 20;
    const began = Date.now();
    const failure = await transact(number, work).then(() => '', (error) => ` ${error}`.replaceAll('\n', ' '));
    const now = Date.now();
    console.log(`${now},${number},${Math.max(0, now - began - work)}${failure}`);
  }
}

Promise.all(Array.from({ length: CLIENTS }, client)).then(() => pool.end());
