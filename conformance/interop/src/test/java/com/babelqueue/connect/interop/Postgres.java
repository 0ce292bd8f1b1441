package com.babelqueue.connect.interop;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.babelqueue.connect.allbrokers.Commands;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ChildProcess;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.TempDirectory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The machine's PostgreSQL on a free port, with logical decoding. One test thread. */
final class Postgres implements AutoCloseable {

  private static final boolean ROOT = System.getProperty("user.name").equals("root");

  private final Path programs = programs();
  private final TempDirectory folder = TempDirectory.create("postgres");
  private final String port = Integer.toString(FreePorts.next());
  private final ChildProcess server;

  Postgres() throws Exception {
    if (ROOT) {
      Commands.run(Map.of(), List.of("chown", "nobody", folder.path().toString()));
    }
    String data = folder.path().resolve("data").toString();
    Commands.run(
        Map.of(),
        command("initdb", "-D", data, "-Upostgres", "-Atrust", "-EUTF8", "--no-locale", "-N"));
    server =
        ChildProcess.start(
            "PostgreSQL",
            new ProcessBuilder(
                command(
                    "postgres",
                    "-D",
                    data,
                    "-p",
                    port,
                    "-h127.0.0.1",
                    "--unix_socket_directories=",
                    "--wal_level=logical",
                    "--fsync=off")),
            folder.path().resolve("output"));
  }

  private static Path programs() throws IOException {
    // Debian keeps them off the PATH.
    File[] versions =
        Objects.requireNonNullElse(new File("/usr/lib/postgresql").listFiles(), new File[0]);
    Optional<Path> initdb =
        ChildProcess.program("initdb")
            .or(() ->
                Stream.of(versions)
                    .map(version -> version.toPath().resolve("bin/initdb"))
                    .filter(Files::exists)
                    .max(Comparator.naturalOrder()));
    assumeTrue(initdb.isPresent(), "needs PostgreSQL: run .ci/install pipelines");
    return initdb.orElseThrow().toRealPath().getParent();
  }

  /** PostgreSQL refuses to run as root. */
  private List<String> command(String program, String... arguments) {
    List<String> command =
        new ArrayList<>(
            ROOT ? List.of("setpriv", "--reuid=nobody", "env", "--chdir=/") : List.of());
    command.add(programs.resolve(program).toString());
    command.addAll(List.of(arguments));
    return command;
  }

  /** Also waits until the server has started. */
  void createDatabase(String name) throws Exception {
    Await.until("PostgreSQL responds", LIMIT, () -> sql("postgres", "SELECT 1").equals("1"));
    sql("postgres", "CREATE DATABASE " + name);
  }

  /** Runs statements in one transaction, and returns the rows of a query. */
  String sql(String database, String statements) throws Exception {
    return Commands.run(
        Map.of("LC_ALL", "C"),
        command(
            "psql", "-XAtq", "-h127.0.0.1", "-p", port, "-Upostgres", "-c", statements, database));
  }

  /** Debezium's settings for its address and password. */
  Map<String, String> connection() {
    return Map.of(
        "database.hostname", "127.0.0.1", "database.port", port, "database.password", "change-me");
  }

  @Override
  public void close() {
    server.stop(Duration.ofSeconds(30));
    folder.close();
  }
}
