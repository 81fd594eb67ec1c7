SELECT id FROM article WHERE MATCH (body) AGAINST ('ox' IN BOOLEAN MODE) ORDER BY id
SELECT id FROM article WHERE MATCH (body) AGAINST ('about' IN BOOLEAN MODE) ORDER BY id
SELECT id FROM article WHERE MATCH (body) AGAINST ('unwant*' IN BOOLEAN MODE) ORDER BY id
SELECT id FROM article WHERE MATCH (body) AGAINST ('extra*' IN BOOLEAN MODE) ORDER BY id
SELECT id FROM article WHERE MATCH (body) AGAINST ('"ox about the barn"' IN BOOLEAN MODE) ORDER BY id
SELECT id FROM article WHERE MATCH (body) AGAINST ('barn ox') ORDER BY id
SELECT id FROM late_index WHERE MATCH (body) AGAINST ('ox' IN BOOLEAN MODE) ORDER BY id
SELECT id FROM late_index WHERE MATCH (body) AGAINST ('about unwant*' IN BOOLEAN MODE) ORDER BY id
SELECT id FROM chinese WHERE MATCH (body) AGAINST ('数据库' IN BOOLEAN MODE) ORDER BY id
SELECT id FROM place FORCE INDEX (earth) WHERE MBRContains(ST_GeomFromText('POLYGON((50 10, 55 10, 55 15, 50 15, 50 10))', 4326), earth)
SELECT ST_Distance(a.globe, b.globe), ST_Distance(a.earth, b.earth), ST_Area(a.shape) FROM place a JOIN place b ON a.id < b.id
SELECT id FROM word WHERE inherited = 'muller' ORDER BY id
SELECT id FROM word WHERE german = 'Mueller' ORDER BY id
SELECT GROUP_CONCAT(id ORDER BY inherited, id), GROUP_CONCAT(id ORDER BY german, id), GROUP_CONCAT(id ORDER BY exact, id) FROM word
SELECT COUNT(DISTINCT inherited), COUNT(DISTINCT german), COUNT(DISTINCT exact) FROM word
SELECT id FROM derived FORCE INDEX (local_hour) WHERE local_hour = 0 ORDER BY id
SELECT id FROM derived WHERE 2 MEMBER OF (list) ORDER BY id
SELECT id FROM by_range PARTITION (recent)
SELECT greet('dich')
