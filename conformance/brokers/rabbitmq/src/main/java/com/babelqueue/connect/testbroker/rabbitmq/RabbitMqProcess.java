package com.babelqueue.connect.testbroker.rabbitmq;

import com.babelqueue.connect.harness.ChildProcess;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.HarnessException;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TlsEndpoint;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * A rabbitmq-server of this machine as a child process: private data, cookie and ports, nothing of
 * the machine's own RabbitMQ configuration read, and nothing left when it has stopped.
 *
 * <p>Erlang's port mapper (epmd) would be started as a daemon that outlives the server; here it is
 * a child process of its own, on a private port.
 */
final class RabbitMqProcess {
  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);
  private static final String EPMD = "epmd";
  private static final String ANSWER = "{ok, ";

  private final TempDirectory directory = TempDirectory.create("rabbitmq");
  private final int port = FreePorts.next();
  private final String node = "test" + port + "@localhost";
  private final String epmdPort = Integer.toString(FreePorts.next());

  private final RabbitMqInstallation installation;

  private RabbitMqProcess(RabbitMqInstallation installation) {
    this.installation = installation;
  }

  static RabbitMqServer start(RabbitMqInstallation installation, TlsListener listener) {
    RabbitMqProcess process = new RabbitMqProcess(installation);
    try {
      return process.run(listener);
    } catch (RuntimeException e) {
      process.directory.close();
      throw e;
    }
  }

  private RabbitMqServer run(TlsListener listener) {
    Optional<TlsEndpoint> tls = configure(listener);
    ChildProcess epmd =
        start(EPMD, installation.program(EPMD), "-port", epmdPort, "-address", "127.0.0.1");
    ChildProcess server = start("rabbitmq-server", installation.script().toString());
    Runnable stop =
        () -> {
          server.stop(STOP_LIMIT);
          epmd.stop(STOP_LIMIT);
        };
    try {
      return RabbitMqServer.answering(
          URI.create("amqp://guest:guest@127.0.0.1:" + port + "/%2F"),
          "rabbitmq-server process",
          tls,
          Optional.of(this::evaluate),
          () -> {
            stop.run();
            directory.close();
          });
    } catch (HarnessException e) {
      stop.run();
      throw new HarnessException(
          e.getMessage()
              + "\n"
              + server.outputTail()
              + "\n(-Dbroker=embedded does without rabbitmq-server)",
          e);
    }
  }

  private Optional<TlsEndpoint> configure(TlsListener listener) {
    String configuration =
        """
        listeners.tcp.1 = 127.0.0.1:%d
        vm_memory_high_watermark.absolute = 2GB
        disk_free_limit.absolute = 50MB
        log.console = true
        log.console.level = warning
        log.file = false
        """
            .formatted(port);
    TlsEndpoint tls = null;
    String plugins = "";
    if (listener != TlsListener.NONE) {
      TlsMaterial material = TlsMaterial.create(directory, listener);
      tls = material.endpoint(FreePorts.next());
      boolean asks = listener == TlsListener.FOR_KNOWN_CLIENTS;
      configuration +=
          """
          listeners.ssl.1 = 127.0.0.1:%1$d
          ssl_options.cacertfile = %2$s
          ssl_options.certfile = %2$s
          ssl_options.keyfile = %3$s
          ssl_options.verify = %4$s
          ssl_options.fail_if_no_peer_cert = %5$s
          """
              .formatted(
                  tls.port(),
                  material.certificatePem(),
                  material.privateKeyPem(),
                  asks ? "verify_peer" : "verify_none",
                  asks);
    }
    if (listener == TlsListener.FOR_KNOWN_CLIENTS) {
      configuration +=
          """
          auth_mechanisms.1 = PLAIN
          auth_mechanisms.2 = EXTERNAL
          ssl_cert_login_from = common_name
          """;
      plugins = "rabbitmq_auth_mechanism_ssl";
    }
    directory.write("rabbitmq.conf", configuration);
    directory.write("enabled_plugins", "[" + plugins + "].\n");
    return Optional.ofNullable(tls);
  }

  private ChildProcess start(String name, String... command) {
    return ChildProcess.startApart(name, builder(command), directory.path().resolve(name + ".out"));
  }

  private ProcessBuilder builder(String... command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.directory(directory.path().toFile());
    builder
        .environment()
        .putAll(
            Map.ofEntries(
                Map.entry(
                    "PATH", installation.erlang() + File.pathSeparator + System.getenv("PATH")),
                Map.entry("HOME", directory.path().toString()),
                Map.entry("ERL_EPMD_PORT", epmdPort),
                Map.entry("ERL_EPMD_ADDRESS", "127.0.0.1"),
                Map.entry("RABBITMQ_NODENAME", node),
                // A file that does not exist: the machine's own environment file would win.
                Map.entry("RABBITMQ_CONF_ENV_FILE", file("none")),
                Map.entry("RABBITMQ_BASE", directory.path().toString()),
                Map.entry("RABBITMQ_MNESIA_BASE", file("mnesia")),
                Map.entry("RABBITMQ_LOG_BASE", file("log")),
                Map.entry("RABBITMQ_CONFIG_FILE", file("rabbitmq.conf")),
                Map.entry("RABBITMQ_ENABLED_PLUGINS_FILE", file("enabled_plugins")),
                Map.entry("RABBITMQ_PID_FILE", file("pid")),
                Map.entry("RABBITMQ_DIST_PORT", Integer.toString(FreePorts.next())),
                Map.entry(
                    "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS",
                    "-kernel inet_dist_use_interface {127,0,0,1} +S 2:2"
                        // Idle schedulers would spin.
                        + " +sbwt none +sbwtdcpu none +sbwtdio none")));
    return builder;
  }

  private String file(String name) {
    return directory.path().resolve(name).toString();
  }

  /** Does what {@code rabbitmqctl eval} does, in a hundredth of its time. */
  private String evaluate(String expression) {
    try {
      Process call =
          builder(installation.program("erl_call"), "-sname", node, "-e")
              .redirectErrorStream(true)
              .start();
      try (OutputStream in = call.getOutputStream()) {
        in.write((expression + ".\n").getBytes(StandardCharsets.UTF_8));
      }
      String answer =
          new String(call.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      if (!answer.startsWith(ANSWER)) {
        throw new HarnessException(
            "rabbitmq-server does not evaluate " + expression + ": " + answer);
      }
      return answer.substring(ANSWER.length(), answer.length() - 1);
    } catch (IOException e) {
      throw new HarnessException("erl_call, which comes with Erlang, could not be run", e);
    }
  }
}
