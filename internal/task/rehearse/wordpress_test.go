// SPDX-License-Identifier: Apache-2.0

//go:build wordpress

package rehearse

import (
	"flag"
	"fmt"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
)

var debian = flag.String("debian", "", "the directory with Debian's WordPress")

// serveWordPress installs a site with some years of content, runs a plugin's installation, and lets the site serve.
func serveWordPress(t *testing.T, installation string) *legacy.Server {
	t.Helper()
	source := startSource(t)
	site := legacy.Debian(*debian).InstallWordPress(t, source)
	source.Exec(t, `USE wordpress; SET sql_mode = '';
		INSERT INTO wp_users (ID, user_login, user_nicename, user_email) SELECT 100 + i, CONCAT('u', i), CONCAT('u', i), i`+series(500)+`
		INSERT INTO wp_posts (ID, post_author, post_date, post_date_gmt, post_title, post_name, comment_count)
		SELECT 100 + i, 101 + i % 500, '2020-01-01' + INTERVAL i DIV 3 HOUR, '2020-01-01' + INTERVAL i DIV 3 HOUR, i, CONCAT('p', i), 2`+series(5000)+`
		INSERT INTO wp_postmeta (post_id, meta_key, meta_value) SELECT 101 + i % 5000, CONCAT('key', i DIV 5000), i`+series(10000)+`
		INSERT INTO wp_comments (comment_post_ID, comment_date_gmt, comment_content)
		SELECT 101 + i % 5000, '2022-01-01' + INTERVAL i MINUTE, i`+series(10000)+`
		INSERT INTO wp_terms (term_id, name, slug) SELECT i + 100, i, CONCAT('t', i)`+series(100)+`
		INSERT INTO wp_term_taxonomy (term_taxonomy_id, term_id, taxonomy, count) SELECT 100 + i, 100 + i, 'post_tag', 50`+series(100)+`
		INSERT INTO wp_term_relationships (object_id, term_taxonomy_id) SELECT 100 + i, 101 + i % 100`+series(5000)+`
		ANALYZE TABLE wp_users, wp_posts, wp_postmeta, wp_comments, wp_terms, wp_term_taxonomy, wp_term_relationships;`+installation+forget)
	for i := range 2 {
		site.LogIn(t)
		site.Publish(t, fmt.Sprint("News ", secret, i))
		site.Visit(t, "/", fmt.Sprint("/?p=", 500+i), fmt.Sprint("/?tag=t", 1+i), fmt.Sprint("/?author=", 101+i), "/?m=202002", "/?feed=rss2",
			"/?s="+secret, "/wp-admin/edit-comments.php", "/wp-admin/users.php")
	}
	return source
}

func TestWordPressHasNoFinding(t *testing.T) {
	result, err := rehearse(t, serveWordPress(t, ""), task.ServerSettings{})
	must(t, err)
	expectExactly(t, result)
	if c := result.Coverage; c.Statements < 50 || c.RehearsedExecutions < c.Executions*9/10 || c.ComparedStatements < c.Statements/2 {
		t.Errorf("the coverage is only %+v", c)
	}
}

// Nine are differences between the two servers. The last comes from a setting that is changed with the version.
func TestWordPressHasTenPlantedFindings(t *testing.T) {
	source := serveWordPress(t, `CREATE TABLE wp_shelf (id INT PRIMARY KEY, external INT); INSERT INTO wp_shelf VALUES (1, 0);
		CREATE VIEW wp_weekdays AS SELECT ID, DAYNAME(post_date) + 0 AS weekday FROM wp_posts;
		CREATE TRIGGER wp_audit BEFORE INSERT ON wp_term_relationships FOR EACH ROW SET NEW.term_order = LENGTH(SHA(NEW.object_id));`)
	const noFunction, noSyntax = "ER_SP_DOES_NOT_EXIST", "ER_PARSE_ERROR"
	plugin := []planted{
		{"SELECT MD5(user_email) FROM wp_users WHERE user_login = '" + secret + "'", "`MD5`", kindError, noFunction},
		{"INSERT INTO wp_postmeta (post_id, meta_key, meta_value) VALUES (101, 'etag', SHA1('" + secret + "'))", "`SHA1`", kindError, noFunction},
		{"SELECT library.ID FROM wp_posts library WHERE library.post_name = '" + secret + "'", "`library`", kindError, noSyntax},
		{"UPDATE wp_shelf SET external = 1 WHERE id = 1", "`external`", kindError, noSyntax},
		{"SELECT @@innodb_log_file_size", "innodb_log_file_size", kindError, "ER_UNKNOWN_SYSTEM_VARIABLE"},
		{"UPDATE IGNORE wp_posts SET menu_order = (SELECT meta_id FROM wp_postmeta WHERE post_id = 102) WHERE ID = 102", "UPDATE IGNORE", kindError, "ER_SUBQUERY_NO_1_ROW"},
		{"SELECT TIMEDIFF(post_date, DATE(post_date)) FROM wp_posts ORDER BY post_date LIMIT 10", "TIMEDIFF", kindResult, "other values"},
		{"SELECT ID FROM wp_weekdays WHERE weekday = 2", "`wp_weekdays`", kindResult, "returns 0 rows"},
		{"SELECT ID FROM wp_posts WHERE post_author = 102 OR post_name = '" + secret + "'", "OR `post_name`", kindRows, "instead of"},
	}
	for _, p := range plugin {
		source.Exec(t, "USE wordpress; SET sql_mode = '';"+p.statement+"; USE mysql")
	}
	result, err := rehearse(t, source, task.ServerSettings{Variables: map[string]string{"optimizer_switch": "index_merge=off"}})
	must(t, err)
	// WordPress itself sends the statement that fires the trigger.
	expectExactly(t, result, append(plugin, planted{mark: "INSERT INTO `wp_term_relationships`", kind: kindError, detail: noFunction})...)
}
