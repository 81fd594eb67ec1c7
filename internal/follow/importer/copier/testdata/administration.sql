-- SPDX-License-Identifier: Apache-2.0
5.7: GRANT SELECT ON shop.* TO report IDENTIFIED BY 'example-password' WITH MAX_USER_CONNECTIONS 5
5.7: SET PASSWORD FOR report = PASSWORD('third'); GRANT USAGE ON *.* TO report REQUIRE NONE
5.7: SET sql_mode = ''; GRANT SELECT (rank) ON scores TO implicit; REVOKE SELECT (rank) ON scores FROM implicit
5.7: SET GLOBAL log_builtin_as_identified_by_password = ON; CREATE USER old IDENTIFIED BY 'x'; SET PASSWORD FOR old = 'y'
5.7: DROP USER implicit, missing -- fails
5.7: FLUSH QUERY CACHE; FLUSH DES_KEY_FILE
5.7 8.0: FLUSH HOSTS; CREATE USER native IDENTIFIED WITH mysql_native_password BY 'x'; DROP USER native
8.0 8.4 9.7: CREATE USER report; CREATE ROLE reader, unused; GRANT SELECT ON shop.* TO reader; GRANT reader TO report
8.0 8.4 9.7: SET DEFAULT ROLE ALL TO report; DROP ROLE unused; ALTER USER report IDENTIFIED BY RANDOM PASSWORD
8.0: GRANT SET_USER_ID ON *.* TO report
8.0 8.4 9.7: CREATE UNDO TABLESPACE more ADD DATAFILE 'more.ibu'; ALTER INSTANCE RELOAD TLS
SET PASSWORD FOR report = 'second'; RENAME USER mover@localhost TO mover
ALTER USER rdsadmin IDENTIFIED BY 'x'; GRANT PROXY ON report TO rdsadmin; REVOKE ALL, GRANT OPTION FROM rdsadmin; DROP USER rdsadmin
UPDATE mysql.user SET Select_priv = 'Y' WHERE User = 'direct'; /* a tool's comment */ flush privileges
FLUSH STATUS; FLUSH TABLES; FLUSH USER_RESOURCES; FLUSH OPTIMIZER_COSTS; FLUSH ERROR LOGS; FLUSH RELAY LOGS; FLUSH LOGS
ANALYZE TABLE scores, missing, mysql.user; OPTIMIZE TABLE scores, mysql.db; REPAIR TABLE scores; CHECK TABLE scores
8.0 8.4 9.7: ANALYZE TABLE scores UPDATE HISTOGRAM ON a; ANALYZE TABLE scores DROP HISTOGRAM ON a
TRUNCATE mysql.slow_log; TRUNCATE mysql.time_zone_name; TRUNCATE performance_schema.events_statements_summary_by_digest
DROP PROCEDURE mysql.provider; CREATE TABLE mysql.beat (id INT) ENGINE = MyISAM; INSERT INTO mysql.beat VALUES (1)
CREATE TABLE sys.own (id INT); CREATE TABLE sys.copied SELECT * FROM marks; CREATE TABLE saved_users SELECT User FROM mysql.user
BEGIN; UPDATE sys.sys_config SET value = '1'; INSERT INTO marks VALUES ('between'); INSERT INTO sys.own VALUES (1); COMMIT
CREATE SERVER remote FOREIGN DATA WRAPPER mysql OPTIONS (PASSWORD 'x'); DROP SERVER remote
CREATE FUNCTION service_release_locks RETURNS INT SONAME 'locking_service.so'; DROP FUNCTION service_release_locks -- fails
CREATE DATABASE MySQL; CREATE TABLE MySQL.t (id INT PRIMARY KEY); INSERT INTO MySQL.t VALUES (1)
DROP FUNCTION zero; CREATE FUNCTION zero() RETURNS INT DETERMINISTIC RETURN 0; GRANT EXECUTE ON FUNCTION zero TO `o'neil`, direct, mover, report
