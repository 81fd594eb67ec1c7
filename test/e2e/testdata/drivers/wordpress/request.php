<?php
// SPDX-License-Identifier: Apache-2.0

// Loads WordPress, publishes a post and reads a page of posts. The argument is the request's number, or "install".
// It prints "done" and nothing else if it succeeds.

$request = $argv[1];
set_exception_handler(function (Throwable $error) {
    echo get_class($error), ' ', $error->getCode(), ': ', $error->getMessage();
    exit(1);
});

define('ABSPATH', getenv('E2E_IMPORT_DEBIAN') . '/usr/share/wordpress/');
define('WP_CONTENT_DIR', __DIR__);
define('DB_HOST', getenv('DB_HOST'));
define('DB_NAME', file_get_contents(getenv('DB_SECRET') . '/database'));
define('DB_USER', file_get_contents(getenv('DB_SECRET') . '/username'));
define('DB_PASSWORD', file_get_contents(getenv('DB_SECRET') . '/password'));
define('DB_CHARSET', 'utf8mb4');
define('MYSQL_CLIENT_FLAGS', MYSQLI_CLIENT_SSL);
define('WP_HOME', 'http://localhost');
define('WP_SITEURL', WP_HOME);
define('WP_HTTP_BLOCK_EXTERNAL', true);
define('DISABLE_WP_CRON', true);
define('AUTOMATIC_UPDATER_DISABLED', true);
define('WP_DISABLE_FATAL_ERROR_HANDLER', true);
if ($request === 'install') {
    define('WP_INSTALLING', true);
}
// WP_HTTP_BLOCK_EXTERNAL still allows requests to localhost.
$wp_filter['pre_http_request'][10][] = ['accepted_args' => 0, 'function' => fn() => new WP_Error('blocked')];
function wp_mail() { return true; }
$_SERVER['HTTP_HOST'] = 'localhost';
$table_prefix = 'wp_';
require ABSPATH . 'wp-settings.php';

if ($request === 'install') {
    require ABSPATH . 'wp-admin/includes/upgrade.php';
    wp_install('Drivers', 'editor', 'editor@example.invalid', false);
    exit('done');
}

$post = wp_insert_post(['post_title' => $request, 'post_content' => 'request', 'post_status' => 'publish'], true);
if (is_wp_error($post)) {
    throw new RuntimeException($post->get_error_message());
}
if (get_post($post)?->post_title !== $request) {
    throw new RuntimeException("the insert ID $post is not that of the new post");
}
// found_posts comes from FOUND_ROWS(), which is state of the previous statement. No other client writes posts.
$page = new WP_Query(['post_type' => 'post', 'post_status' => 'publish', 'posts_per_page' => 1, 'paged' => 2]);
$posts = (int) wp_count_posts()->publish;
if ($page->found_posts !== $posts) {
    throw new RuntimeException("FOUND_ROWS() is $page->found_posts, want $posts");
}
echo 'done';
