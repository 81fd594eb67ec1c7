// SPDX-License-Identifier: Apache-2.0

// Prints the GTID of each transaction that zongji receives, as mysqlbinlog does. Arguments: HOST USER GTID_SET.
'use strict';

const { default: ZongJi } = require('@vlasky/zongji');

const [host, user, gtidSet] = process.argv.slice(2);
const consumer = new ZongJi({ host, user, password: process.env.MYSQL_PWD, ssl: { rejectUnauthorized: false } });

consumer.on('binlog', (event) => console.log(`SET @@SESSION.GTID_NEXT= '${event.gtid}'`));
consumer.on('error', (error) => {
  console.error(error.message);
  process.exit(1);
});
consumer.start({ gtidSet, serverId: 7002, includeEvents: ['gtid'] });
