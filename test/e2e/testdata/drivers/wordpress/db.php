<?php
// SPDX-License-Identifier: Apache-2.0

// WordPress loads this file in place of its own connection, which reconnects and ignores most errors.
class StrictDatabase extends wpdb
{
    protected $reconnect_retries = 0;

    // db_connect() calls this after it has switched off exceptions, and before it connects.
    public function parse_db_host($host)
    {
        // The installer looks for tables that do not exist yet.
        if (!defined('WP_INSTALLING')) {
            mysqli_report(MYSQLI_REPORT_ERROR | MYSQLI_REPORT_STRICT);
        }
        return parent::parse_db_host($host);
    }

    public function check_connection($allow_bail = true)
    {
        throw new RuntimeException('WordPress has lost its connection');
    }
}

$wpdb = new StrictDatabase(DB_USER, DB_PASSWORD, DB_NAME, DB_HOST);
