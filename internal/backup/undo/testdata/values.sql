-- Tables whose values or definitions a careless copy would change. They are written in the zone Europe/Berlin.
SET NAMES utf8mb4, sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', time_zone = 'Europe/Berlin', cte_max_recursion_depth = 100000;
CREATE DATABASE vals CHARACTER SET latin1 COLLATE latin1_german1_ci;
USE vals;

CREATE TABLE numbers (
  id INT AUTO_INCREMENT PRIMARY KEY, f FLOAT, fd FLOAT(9,3), d DOUBLE, dd DOUBLE(20,10), n DECIMAL(65,30),
  u BIGINT UNSIGNED, s BIGINT, z INT(6) ZEROFILL, y YEAR, b1 BIT(1), b64 BIT(64)
) AUTO_INCREMENT = 9000;
INSERT INTO numbers VALUES
  (0, 16777215, 123456.789, 0.1e0 + 0.2e0, 1234567890.0123456789, 12345678901234567890123456789012345.123456789012345678901234567891,
    18446744073709551615, -9223372036854775808, 42, 0, 1, 0xffffffffffffffff),
  (1, 3.4028234e38, -0.001, 1.7976931348623157e308, 0, -0.000000000000000000000000000001, 0, 0, 0, 2155, 0, 0x275c00),
  (2, -0e0, 0, -0e0, -1e-10, 0, 1, 1, 1, 1901, NULL, 0),
  (3, 1.17549435e-38, NULL, -2.2250738585072014e-308, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
  (4, 1e-45, NULL, 5e-324, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO numbers (id, f, fd, d, dd) WITH RECURSIVE r (i) AS (SELECT 10 UNION ALL SELECT i + 1 FROM r WHERE i < 3000)
  SELECT i, (RAND(i) - 0.5) * POW(10, i % 70 - 35), RAND(i) * 99999, (RAND(i) - 0.5) * POW(10, i % 600 - 300), RAND(i) * 1e9 FROM r;

CREATE TABLE texts (
  id INT PRIMARY KEY, l VARCHAR(20) DEFAULT 'ä,''\\)', u TEXT CHARACTER SET utf8mb4, w VARCHAR(9) CHARACTER SET utf16,
  j VARCHAR(9) CHARACTER SET sjis, c CHAR(5), b BINARY(4) DEFAULT 0xff00fe27, v BLOB,
  e ENUM('2', '1', '', 'é,)') CHARACTER SET utf8mb4, s SET('4', '2', 'x') COMMENT 'a ) , `quoted` ''comment'''
);
INSERT INTO texts VALUES
  (1, _latin1 x'e481ff', '😀 \\ '' \0 ?', '😀a', _sjis x'955c', 'a ', 0x00, 0xe0275cf0275c00ff1a0a0d, '1', '4,x'),
  (2, '', '', '', '', '', '', '', 'invalid', ''),
  (3, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '', NULL);

CREATE TABLE times (id INT PRIMARY KEY, d DATE DEFAULT '0000-00-00', t TIME(6), dt DATETIME(6),
  ts TIMESTAMP(6) NULL DEFAULT '2020-06-01 12:00:00' ON UPDATE CURRENT_TIMESTAMP(6));
CREATE TABLE zoned (id INT PRIMARY KEY, ts TIMESTAMP(6) NULL, day DATE AS (DATE(ts)) STORED, hour INT AS (HOUR(ts)) STORED);
INSERT INTO times VALUES (1, '0000-00-00', '-838:59:59', '2020-02-31 00:00:00', '0000-00-00'), (2, '2020-00-00', '-00:00:00.000001', '9999-12-31 23:59:59.999999', NULL);
INSERT INTO zoned (id, ts) VALUES (1, '2020-06-01 00:30:00.5'), (2, '0000-00-00'), (3, NULL), (4, '1970-01-01 01:00:01');
-- The two instants at which the clocks showed 02:30.
SET time_zone = '+02:00';
INSERT INTO times (id, ts) VALUES (3, '2020-10-25 02:30:00');
INSERT INTO zoned (id, ts) VALUES (5, '2020-10-25 02:30:00');
SET time_zone = '+01:00';
INSERT INTO times (id, ts) VALUES (4, '2020-10-25 02:30:00');
INSERT INTO zoned (id, ts) VALUES (6, '2020-10-25 02:30:00');

CREATE TABLE documents (id INT PRIMARY KEY, j JSON, name VARCHAR(20) CHARACTER SET utf8mb4 AS (j ->> '$.name'), KEY (name),
  KEY tags ((CAST(j -> '$.tags' AS UNSIGNED ARRAY))));
INSERT INTO documents (id, j) VALUES
  (1, '{"name": "😀 \\" \\\\ \\u0000", "tags": [1, 2], "n": null, "big": 18446744073709551615, "one": 1.0, "e": {}}'),
  (2, 'null'), (3, NULL), (4, '"text"'), (5, CAST(CAST('2020-01-02' AS DATE) AS JSON)),
  (6, JSON_OBJECT('price', 1.50, 'exact', 12345678901234567890.123456789, 'whole', CAST(5 AS DECIMAL), 'a"b.?''', JSON_ARRAY(
    JSON_OBJECT('', CAST('2020-01-02 03:04:05.6' AS DATETIME(6))), CAST('-10:00:00' AS TIME), x'cafe', -0.25, 'x')));
INSERT INTO documents (id, j) SELECT id, JSON_ARRAY(d, f) FROM numbers WHERE id BETWEEN 10 AND 600;

CREATE TABLE places (id INT PRIMARY KEY, p POINT NOT NULL SRID 4326, g GEOMETRY, SPATIAL KEY (p));
INSERT INTO places VALUES (1, ST_GeomFromText('POINT(52.1234567890123 13.4)', 4326), ST_GeomFromText('POLYGON((0 0,0 1,1 1,0 0))')),
  (2, ST_GeomFromText('POINT(0 0)', 4326), NULL);

CREATE TABLE computed (a INT, hidden INT INVISIBLE DEFAULT 7, doubled INT AS (a * 2) STORED, tripled INT AS (a * 3),
  token BINARY(16) DEFAULT (UUID_TO_BIN(UUID())), CHECK (a > 0), CONSTRAINT lax CHECK (a > 1) NOT ENFORCED);
INSERT INTO computed (a, hidden, token) VALUES (1, 8, 'same'), (1, 8, 'same'), (2, NULL, NULL);

SET sql_generate_invisible_primary_key = 1;
CREATE TABLE generated_key (a INT);
SET sql_generate_invisible_primary_key = 0;
INSERT INTO generated_key VALUES (1), (2), (3);
DELETE FROM generated_key WHERE a = 1;

CREATE TABLE parts (id INT, v INT, PRIMARY KEY (id)) PARTITION BY RANGE (id) (PARTITION p0 VALUES LESS THAN (10), PARTITION p1 VALUES LESS THAN MAXVALUE);
INSERT INTO parts WITH RECURSIVE r (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM r WHERE i < 12000) SELECT i, i FROM r;

CREATE TABLE articles (id INT PRIMARY KEY, body TEXT, FULLTEXT (body));
INSERT INTO articles VALUES (1, 'keelson and rudder'), (2, 'mast');
CREATE TABLE own_ids (id INT PRIMARY KEY, FTS_DOC_ID BIGINT UNSIGNED NOT NULL, body TEXT, UNIQUE FTS_DOC_ID_INDEX (FTS_DOC_ID), FULLTEXT (body));
INSERT INTO own_ids VALUES (2, 1, 'first'), (1, 2, 'second');

-- Each value is just below the target's max_allowed_packet, and doubles when it is escaped.
CREATE TABLE large (id INT PRIMARY KEY, a LONGBLOB, b LONGTEXT, j JSON);
INSERT INTO large VALUES (1, 'x', 'y', '1'), (2, REPEAT(x'27ff', 500000), REPEAT(_latin1 x'5ce4', 500000), JSON_ARRAY(REPEAT('é', 300000), 1.50)), (3, '', '', NULL);

CREATE TABLE `odd ``.'"?(,
näme` (`a ``,)'?` INT PRIMARY KEY, `CONSTRAINT` TEXT, CONSTRAINT `c ``(` CHECK (`CONSTRAINT` <> ')'));
INSERT INTO `odd ``.'"?(,
näme` VALUES (1, REPEAT('?', 60000));

CREATE TABLE nothing (id INT PRIMARY KEY);
