SET NAMES utf8mb4;
CREATE DATABASE shop;
USE shop;
CREATE TABLE customers (id INT PRIMARY KEY);
CREATE TABLE invoices (
  id INT PRIMARY KEY, customer INT, corrects INT, total INT, note VARCHAR(40), due DATE,
  CHECK (total >= 0), CONSTRAINT sane CHECK (total < 1000),
  FOREIGN KEY (customer) REFERENCES customers (id) ON DELETE CASCADE, CONSTRAINT corrected FOREIGN KEY (corrects) REFERENCES invoices (id)
);
INSERT INTO customers VALUES (1), (2);
INSERT INTO invoices (id, customer, corrects, total) VALUES (2, 1, NULL, 10), (1, 2, 2, 20);
CREATE DEFINER = clerk TRIGGER z_first BEFORE INSERT ON invoices FOR EACH ROW SET NEW.note = 'it''s \\ é';
SET sql_mode = 'ANSI_QUOTES,PIPES_AS_CONCAT';
DELIMITER ;;
CREATE DEFINER = clerk TRIGGER a_second BEFORE INSERT ON shop.invoices FOR EACH ROW BEGIN SET NEW."note" = NEW.note || '?'; END;;
DELIMITER ;
CREATE DEFINER = clerk FUNCTION twice(n INT) RETURNS INT DETERMINISTIC RETURN 2 * n;
SET sql_mode = DEFAULT;
CREATE DEFINER = clerk PROCEDURE report() SELECT COUNT(*) FROM invoices;
CREATE DEFINER = clerk VIEW totals AS SELECT twice(SUM(total)) AS total FROM invoices;
CREATE DEFINER = clerk VIEW all_totals AS SELECT total FROM totals;
CREATE DEFINER = clerk EVENT nightly ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO DELETE FROM invoices;
-- A replica shows every event like this, and only the instances' records tell which of them ran on the primary.
CREATE DEFINER = clerk EVENT paused ON SCHEDULE EVERY 1 DAY DISABLE ON SLAVE DO DO ';;';
CREATE DEFINER = clerk EVENT running ON SCHEDULE EVERY 1 DAY DISABLE ON SLAVE DO DO 1;
CREATE TABLE mysql.keelson_events (event_schema VARCHAR(64), event_name VARCHAR(64), enabled BOOLEAN, last_altered BIGINT) COLLATE utf8mb4_bin;
INSERT INTO mysql.keelson_events SELECT 'shop', EVENT_NAME, EVENT_NAME <> 'paused', UNIX_TIMESTAMP(LAST_ALTERED) FROM information_schema.EVENTS;
