// SPDX-License-Identifier: Apache-2.0

import com.zaxxer.hikari.HikariDataSource;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** The application of test/requests, with HikariCP. Arguments: -until FILE HOST PORT SECRET_DIRECTORY. */
public class Requests {
  private static final int CLIENTS = 4;
  private static final int PAUSE_MS = 150;

  public static void main(String[] arguments) throws Exception {
    File until = new File(arguments[1]);
    Path secret = Path.of(arguments[4]);
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:mariadb://" + arguments[2] + ":" + arguments[3] + "/"
        + Files.readString(secret.resolve("database")) + "?useSSL=true&trustServerCertificate=true");
    pool.setUsername(Files.readString(secret.resolve("username")));
    pool.setPassword(Files.readString(secret.resolve("password")));
    pool.setMaximumPoolSize(CLIENTS);
    AtomicLong numbers = new AtomicLong();
    for (int n = 0; n < CLIENTS; n++) {
      new Thread(() -> {
        while (!until.exists()) {
          sleep(ThreadLocalRandom.current().nextInt(2 * PAUSE_MS + 1));
          request(pool, numbers.incrementAndGet());
        }
      }).start();
    }
  }

  private static void request(HikariDataSource pool, long number) {
    int work = number % 10 == 0 ? 500 : 20;
    long began = System.currentTimeMillis();
    String failure = "";
    try (Connection c = pool.getConnection();
        PreparedStatement insert = c.prepareStatement("INSERT INTO hikari (request) VALUES (?)")) {
      c.setAutoCommit(false);
      insert.setLong(1, number);
      insert.execute();
      sleep(work);
      insert.execute();
      c.commit();
    } catch (SQLException | RuntimeException e) {
      failure = " " + e.toString().replace('\n', ' ');
    }
    long now = System.currentTimeMillis();
    System.out.println(now + "," + number + "," + Math.max(0, now - began - work) + failure);
  }

  private static void sleep(int milliseconds) {
    try {
      Thread.sleep(milliseconds);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
