-- One object of every kind. The test replaces @db with a database name and @srid with a number, and runs this several
-- times, so that the objects are both in a full backup and in the binlogs after it.
CREATE DATABASE @db;
USE @db;

CREATE TABLE kinds (
  id INT AUTO_INCREMENT PRIMARY KEY, big BIGINT UNSIGNED, amount DECIMAL(30, 10), ratio DOUBLE, scaled FLOAT(7, 3),
  flags BIT(10), born DATE, seen DATETIME(6), stamp TIMESTAMP(3) NULL, span TIME(2), era YEAR, size ENUM('s', 'l', 'ü'),
  tags SET('a', 'b'), padded CHAR(5), raw VARBINARY(20), content LONGBLOB, story TEXT CHARACTER SET utf8mb4,
  western VARCHAR(20) CHARACTER SET latin1, wide VARCHAR(20) CHARACTER SET utf16, document JSON,
  hidden INT INVISIBLE DEFAULT 7, token BINARY(4) DEFAULT (x'00ff5c27'), CHECK (amount <> 0),
  CONSTRAINT ignored CHECK (big < 0) NOT ENFORCED
) COMMENT 'it''s ; /* not */ -- a comment';
SET SESSION sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES';
INSERT INTO kinds VALUES
  (0, 18446744073709551615, -12345678901234567890.0123456789, 0.1e0 + 0.2e0, 1.125, b'1010101010', '2026-02-30',
   '0000-00-00 00:00:00', '2026-10-25 02:30:00.123', '-838:59:59', 1901, 'ü', 'a,b', 'x ', x'00ff5c271a0d0a', x'', '😀\\''"\n\0',
   'Ærø', 'Ελλάς', '{"b": [1.5, null, "é"], "a": 18446744073709551615}', DEFAULT);
INSERT INTO kinds (id, size, hidden) VALUES (5, 'none', 8), (90, NULL, NULL);
DELETE FROM kinds WHERE id = 90;
SET SESSION sql_mode = DEFAULT;
SET SESSION explicit_defaults_for_timestamp = ON;
CREATE TABLE plain_stamp (id INT PRIMARY KEY, stamp TIMESTAMP NOT NULL);
SET SESSION explicit_defaults_for_timestamp = DEFAULT;

CREATE TABLE `odd ``name"; é` (`a b` INT PRIMARY KEY);
CREATE TABLE MixedCase (id INT PRIMARY KEY);
CREATE TABLE keyless (n INT, word VARCHAR(10));
INSERT INTO keyless (n, word) VALUES (1, 'gone'), (2, 'twice'), (2, 'twice');
DELETE FROM keyless WHERE n = 1;

CREATE TABLE derived (
  id INT PRIMARY KEY, n INT, day DATE, stamp TIMESTAMP NULL, secret VARCHAR(10), list JSON,
  third DECIMAL(30, 20) AS (n / 3) STORED, week INT AS (WEEK(day)) STORED, local_day DATE AS (DATE(stamp)) STORED,
  local_hour INT AS (HOUR(stamp)), twice INT AS (n * 2), KEY (local_hour), KEY (twice DESC), KEY ((n + 1)),
  KEY members ((CAST(list AS UNSIGNED ARRAY))), KEY unseen (day) INVISIBLE
);
INSERT INTO derived (id, n, day, stamp, list) VALUES (1, 1, '2027-01-03', '2026-07-01 00:30:00', '[1, 2]');

CREATE TABLE item (id INT PRIMARY KEY, sku INT, KEY (sku));
/*!80400 SET SESSION restrict_fk_on_non_standard_key = OFF */;
CREATE TABLE stock (id INT PRIMARY KEY, sku INT, FOREIGN KEY (sku) REFERENCES item (sku));
/*!80400 SET SESSION restrict_fk_on_non_standard_key = DEFAULT */;
CREATE TABLE child (id INT PRIMARY KEY, item INT, FOREIGN KEY (item) REFERENCES item (id) ON DELETE CASCADE ON UPDATE SET NULL);
INSERT INTO item VALUES (1, 10), (2, 20), (3, 30);
INSERT INTO stock VALUES (1, 10);
INSERT INTO child VALUES (1, 1), (2, 2), (3, 3);

CREATE TABLE article (id INT PRIMARY KEY, body TEXT, FULLTEXT (body));
CREATE TABLE chinese (id INT PRIMARY KEY, body TEXT CHARACTER SET utf8mb4, FULLTEXT (body) WITH PARSER ngram);
CREATE TABLE late_index (id INT PRIMARY KEY, body TEXT);
INSERT INTO article VALUES (1, 'an ox about the barn'), (2, 'unwanted extraordinarily long');
INSERT INTO chinese VALUES (1, '数据库管理系统'), (2, '数据');
INSERT INTO late_index SELECT * FROM article;

CREATE SPATIAL REFERENCE SYSTEM @srid NAME '@db''s globe' DESCRIPTION 'not EPSG' DEFINITION
  'GEOGCS["Globe",DATUM["Globe",SPHEROID["Globe",6000000,300]],PRIMEM["Greenwich",0],UNIT["degree",0.017453292519943278],AXIS["Lat",NORTH],AXIS["Lon",EAST]]';
CREATE TABLE place (
  id INT PRIMARY KEY, earth POINT NOT NULL SRID 4326, globe POINT NOT NULL SRID @srid, shape GEOMETRY,
  SPATIAL KEY (earth), SPATIAL KEY (globe)
);
INSERT INTO place VALUES
  (1, ST_GeomFromText('POINT(52.52 13.405)', 4326), ST_GeomFromText('POINT(1 2)', @srid), ST_GeomFromText('POLYGON((0 0, 4 0, 4 4, 0 0))')),
  (2, ST_GeomFromText('POINT(-33.87 151.21)', 4326), ST_GeomFromText('POINT(30 40)', @srid), NULL);

CREATE TABLE word (
  id INT PRIMARY KEY, inherited VARCHAR(20), german VARCHAR(20) CHARACTER SET utf8mb4 COLLATE utf8mb4_de_pb_0900_ai_ci,
  exact VARCHAR(20) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin, KEY (inherited), KEY (german)
);
INSERT INTO word SELECT n, w, w, w FROM (VALUES ROW(1, 'Müller'), ROW(2, 'Mueller'), ROW(3, 'muller'), ROW(4, 'Muller '),
  ROW(5, 'Straße'), ROW(6, 'Strasse')) v (n, w);

CREATE TABLE by_range (id INT, day DATE, PRIMARY KEY (id, day)) PARTITION BY RANGE (YEAR(day)) SUBPARTITION BY HASH (id)
  SUBPARTITIONS 2 (PARTITION old VALUES LESS THAN (2020), PARTITION recent VALUES LESS THAN MAXVALUE);
INSERT INTO by_range VALUES (1, '2010-01-01'), (2, '2026-01-01');
CREATE TABLE packed (id INT PRIMARY KEY, body TEXT) ROW_FORMAT = COMPRESSED KEY_BLOCK_SIZE = 4;
CREATE TABLESPACE `@db space`;
CREATE TABLESPACE `@db empty` FILE_BLOCK_SIZE = 2048;
CREATE TABLE shared (id INT PRIMARY KEY) TABLESPACE `@db space`;

CREATE VIEW thirds AS SELECT id, n / 3 AS third FROM derived;
CREATE VIEW a_view_of_a_view AS SELECT * FROM thirds;
CREATE ALGORITHM = MERGE SQL SECURITY INVOKER VIEW small AS SELECT * FROM item WHERE id < 3 WITH CHECK OPTION;
CREATE VIEW hashes AS SELECT id, MD5(body) AS short, SHA1(body) AS longer FROM article;
CREATE VIEW joined AS SELECT GROUP_CONCAT(exact ORDER BY id) AS words FROM word;
/*!90700 CREATE JSON DUALITY VIEW documents AS SELECT JSON_DUALITY_OBJECT('_id': id, 'sku': sku) FROM item */;

CREATE USER @db_reader IDENTIFIED BY 'first' REQUIRE SSL WITH MAX_USER_CONNECTIONS 3 PASSWORD EXPIRE INTERVAL 900 DAY
  FAILED_LOGIN_ATTEMPTS 4 ATTRIBUTE '{"team": "é"}';
ALTER USER @db_reader IDENTIFIED BY 'second' RETAIN CURRENT PASSWORD;
CREATE USER @db_definer IDENTIFIED WITH mysql_no_login;
CREATE ROLE @db_role;
GRANT SELECT (id), UPDATE (sku) ON item TO @db_role;
GRANT @db_role TO @db_reader WITH ADMIN OPTION;
SET DEFAULT ROLE @db_role TO @db_reader;
GRANT SELECT, INSERT, TRIGGER, EXECUTE, ALTER ROUTINE ON @db.* TO @db_definer WITH GRANT OPTION;
GRANT SELECT, SHOW_ROUTINE ON *.* TO @db_reader;
REVOKE IF EXISTS SELECT ON mysql.* FROM @db_reader;

CREATE TABLE journal (id INT AUTO_INCREMENT PRIMARY KEY, entry VARCHAR(40));
DELIMITER //
CREATE DEFINER = @db_definer PROCEDURE note(IN line VARCHAR(40)) COMMENT 'ü' BEGIN
  -- a comment; with a semicolon
  INSERT INTO journal (entry) VALUES (line);
END//
SET SESSION sql_mode = 'ANSI_QUOTES,PIPES_AS_CONCAT'//
CREATE FUNCTION greet(who VARCHAR(20)) RETURNS VARCHAR(40) DETERMINISTIC RETURN 'grüß ' || "who"//
SET SESSION sql_mode = DEFAULT//
CREATE TRIGGER second AFTER INSERT ON item FOR EACH ROW CALL note('second')//
CREATE TRIGGER first AFTER INSERT ON item FOR EACH ROW PRECEDES second CALL note('first')//
DELIMITER ;
GRANT EXECUTE ON FUNCTION greet TO @db_role;
INSERT INTO item VALUES (4, 40);
SET SESSION time_zone = 'Asia/Tokyo';
CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01 03:00:00' DO CALL note('night');
CREATE EVENT paused ON SCHEDULE AT '2037-01-01 03:00:00' ON COMPLETION PRESERVE DISABLE DO CALL note('once');
SET SESSION time_zone = DEFAULT;
ALTER DATABASE @db CHARACTER SET utf8mb4 COLLATE utf8mb4_sv_0900_ai_ci;
