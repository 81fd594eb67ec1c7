-- Definitions and values that their printed text does not reproduce. The file loads on MySQL 5.7 and later.
SET NAMES utf8mb4, sql_mode = 'ALLOW_INVALID_DATES', time_zone = '+00:00';
CREATE DATABASE original COLLATE utf8mb4_bin;
USE original;

CREATE TABLE labels (id INT PRIMARY KEY, e ENUM('👍', '👎', 'it''s?'), s SET('👍', 'b', '👎'),
  b ENUM(x'ff01', 'a\\b', x'f09f918d') CHARACTER SET binary, w SET('👍', 'é', '👎') CHARACTER SET utf16);
INSERT INTO labels VALUES (1, 1, 7, 1, 5), (2, 2, 0, 2, 2), (3, 3, NULL, 3, NULL), (4, 'invalid', 2, NULL, 0);
CREATE TABLE unused (id INT PRIMARY KEY, mood ENUM('none', '👍'), plain ENUM('why?') CHARACTER SET latin1);
CREATE TABLE defaults (id INT PRIMARY KEY, v VARCHAR(4) NOT NULL DEFAULT '📁', q VARCHAR(4) DEFAULT '?''\\',
  w CHAR(2) CHARACTER SET utf16 DEFAULT '📁', b BINARY(4) DEFAULT x'ff0027', c VARCHAR(2) CHARACTER SET cp932 DEFAULT x'ed40',
  e ENUM('a', '👎') NOT NULL DEFAULT '👎', f FLOAT NOT NULL DEFAULT 1234567.875, m FLOAT DEFAULT 3.4028234e38, r FLOAT DEFAULT 0.1,
  g VARCHAR(20) AS (CONCAT(v, '📁é''')) STORED, l VARCHAR(2) AS (_latin1 x'e9'),
  x VARCHAR(4) /*!80013 DEFAULT (CONCAT('📁')) CHECK (x = '📁') */);
CREATE TABLE parts (id INT, v VARCHAR(2)) PARTITION BY LIST COLUMNS (v) (PARTITION a VALUES IN ('👍'), PARTITION b VALUES IN ('👎'));
INSERT INTO parts VALUES (1, '👍'), (2, '👎');

CREATE TABLE scalars (id INT PRIMARY KEY, f FLOAT, d DOUBLE, day DATE, ts TIMESTAMP(3) NULL, bits BIT(9), fixed BINARY(2), vb VARBINARY(99),
  tb TINYBLOB, bl BLOB, mb MEDIUMBLOB, lb LONGBLOB, c VARCHAR(4) CHARACTER SET cp932, p VARCHAR(4) CHARACTER SET cp1250, t TEXT);
INSERT INTO scalars VALUES
  (1, 1234567.875, -0e0, '2020-02-31', '2020-03-29 02:30:00.5', 5, 'a', REPEAT(x'ff27', 45), x'00', x'5c', x'ff', 'l', x'ed40955c', x'81', '''\\\0\r\n\Z😀'),
  (2, -0e0, 1.7976931348623157e308, '0000-00-00', '0000-00-00', 0, '', '', '', '', '', '', '', '', '');

CREATE TABLE digits (id INT PRIMARY KEY);
INSERT INTO digits VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE documents (id INT PRIMARY KEY, j JSON, first JSON AS (j -> '$[0]') STORED, note LONGTEXT);
INSERT INTO documents (id, j) SELECT id, JSON_ARRAY(f, d, day, ts, bits, fixed, vb, tb, bl, mb, lb, t) FROM scalars;
INSERT INTO documents (id, j) VALUES
  (3, JSON_ARRAY(1, CAST(1 AS UNSIGNED), 1e0, CAST(1 AS DECIMAL), 1.0, 1.50, 1.5, CAST(5000000000 AS SIGNED), ~0, -9223372036854775808, 1e15, 5e-324)),
  (4, JSON_ARRAY('2020-01-02', DATE'2020-01-02', TIME'-10:00:00.5', TIMESTAMP'2020-01-02 03:04:05', 'base64:type15:YQ==', TRUE, NULL, JSON_OBJECT())),
  (5, JSON_OBJECT('', JSON_ARRAY(JSON_OBJECT('', 1.10), JSON_ARRAY()), ', ', JSON_ARRAY(2.20, 1, 1), 'a", ', 3.30, '*?\\', 4.40, '\n\t😀''', 5.50)),
  (6, NULL), (7, 'null'), (8, CAST(1.50 AS JSON)), (9, '"a\\":"'), (10, CAST(CONCAT(REPEAT('[', 98), '1.5', REPEAT(']', 98)) AS JSON)),
  (11, CAST(CONCAT('[', REPEAT('1, ', 2500), '1.0]') AS JSON));
INSERT INTO documents (id, j) SELECT 1000 + n, JSON_ARRAY(RAND(n), (RAND(n) - 0.5) * POW(10, n % 50 - 25), ROUND(RAND(n) * 1000, n % 14))
  FROM (SELECT a.id * 100 + b.id * 10 + c.id n FROM digits a, digits b, digits c) numbers;
-- These have paths that the first rows lack.
INSERT INTO documents (id, j) VALUES (3000, JSON_OBJECT('late', 1.50)), (3001, JSON_ARRAY(JSON_ARRAY(1, 2.50), 3.50));

CREATE TABLE zoned (id INT PRIMARY KEY, ts TIMESTAMP NULL, seconds INT, day DATE AS (ts) STORED, shown CHAR(19) AS (CONCAT(ts)),
  clock CHAR(8) AS (RIGHT(shown, 8)) STORED, hour INT AS (FROM_UNIXTIME(seconds, '%H')) STORED);
INSERT INTO zoned (id, ts, seconds) VALUES (1, '2024-03-01 02:00:00', 0), (2, NULL, NULL), (3, '0000-00-00', 1);
SET time_zone = '+09:00';
INSERT INTO zoned (id, ts, seconds) VALUES (4, '2024-03-01 02:00:00', 0), (5, NULL, 7200);
SET time_zone = '-03:30';
INSERT INTO zoned (id, ts, seconds) VALUES (6, '1969-12-31 20:30:01', 0);
SET time_zone = '+00:07';
CREATE TABLE odd_zone (id INT PRIMARY KEY, ts TIMESTAMP NULL, clock TIME AS (TIME(ts)) STORED);
INSERT INTO odd_zone (id, ts) VALUES (1, '2024-03-01 02:00:00');
SET time_zone = '+05:00';
CREATE TABLE checked (at TIMESTAMP NULL, j JSON, CHECK (HOUR(at) = 2));
INSERT INTO checked VALUES ('2024-03-01 02:00:00', JSON_ARRAY(TIME'31:00:00', TIME'40:00:00', TIME'100:00:00', TIME'-838:02:03.5'));
SET lc_time_names = 'de_DE';
CREATE TABLE odd_locale (day DATE PRIMARY KEY, month VARCHAR(20) AS (MONTHNAME(day)) STORED);
INSERT INTO odd_locale (day) VALUES ('2024-05-01');
SET lc_time_names = DEFAULT;
CREATE TABLE quotients (n INT, d DECIMAL(9, 2) AS (n / 7) STORED, i INT AS (n / 2) STORED, f FLOAT AS (n / 7e0) STORED,
  m DOUBLE(9, 2) AS (n / 7e0) STORED);
INSERT INTO quotients (n) VALUES (1), (-5), (NULL);

CREATE TABLE keyless (id INT, KEY (id));
INSERT INTO keyless SELECT CRC32(CONCAT(a.id, b.id)) >> 1 FROM documents a, (SELECT id FROM documents LIMIT 20) b;

-- Only MySQL 5.7 stores the invalid characters and the opaque YEAR.
CREATE TABLE old (id INT PRIMARY KEY, a VARCHAR(4) CHARACTER SET ascii, u VARCHAR(4), y YEAR, j JSON);
INSERT INTO old VALUES (1, x'61ff62', x'61eda08062', 2020, JSON_ARRAY(y));
CREATE TABLE wide (id INT PRIMARY KEY, j JSON);
SET group_concat_max_len = 2000000;
INSERT INTO wide SELECT 1, JSON_SET(CONCAT('{', GROUP_CONCAT('"', REPEAT('k', 1100), id, '": 1.0'), '}'), '$.price', 1.50) FROM documents;
