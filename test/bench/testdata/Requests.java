// SPDX-License-Identifier: Apache-2.0

import com.zaxxer.hikari.HikariDataSource;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The application of test/requests, with HikariCP. Its arguments are "-until FILE", the server's address, and the
 * directory with the application's Secret.
 */
public class Requests {
  private static final int CLIENTS = 16;
  private static final int WORK_MS = 90;
  private static final int PAUSE_MS = 30;
  private static final int AT_MOST_MS = 20 * 60 * 1000;
  private static final String INSERT = "INSERT INTO requests VALUES ()";

  public static void main(String[] arguments) throws Exception {
    File until = new File(arguments[1]);
    Path secret = Path.of(arguments[3]);
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:mariadb://" + arguments[2] + "/" + Files.readString(secret.resolve("database"))
        + "?useSSL=true&trustServerCertificate=true&connectTimeout=5000&socketTimeout=30000");
    pool.setUsername(Files.readString(secret.resolve("username")));
    pool.setPassword(Files.readString(secret.resolve("password")));
    pool.setMaximumPoolSize(CLIENTS);
    pool.setAutoCommit(false);
    try (Connection c = pool.getConnection(); Statement s = c.createStatement()) {
      s.execute("CREATE TABLE IF NOT EXISTS requests (id SERIAL PRIMARY KEY)");
    }
    long end = System.currentTimeMillis() + AT_MOST_MS;
    for (int n = 0; n < CLIENTS; n++) {
      new Thread(() -> {
        while (!until.exists() && System.currentTimeMillis() < end) {
          sleep(ThreadLocalRandom.current().nextInt(2 * PAUSE_MS + 1));
          request(pool);
        }
      }).start();
    }
  }

  private static void request(HikariDataSource pool) {
    try (Connection c = pool.getConnection(); Statement s = c.createStatement()) {
      s.execute(INSERT);
      sleep(WORK_MS);
      s.execute(INSERT);
      c.commit();
    } catch (SQLException e) {
      System.out.println(System.currentTimeMillis() + " " + e.toString().replace('\n', ' '));
      sleep(WORK_MS);
      return;
    }
    System.out.println(System.currentTimeMillis());
  }

  private static void sleep(int milliseconds) {
    try {
      Thread.sleep(milliseconds);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
