package com.babelqueue.connect.testbroker.pulsar;

import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.BrokerChoice;
import com.babelqueue.connect.harness.BrokerChoice.Kind;
import com.babelqueue.connect.harness.BrokerContainer;
import com.babelqueue.connect.harness.TlsEndpoint;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A Pulsar broker that runs, and the ways to come by one.
 *
 * @param url where clients connect
 * @param admin its web service, for whoever may do everything
 * @param description product, version and how it was come by
 * @param tokens makes tokens that it takes; null where nobody needs one
 * @param tls the TLS listener, where there is one
 * @param process the JVM that it runs in; null where it is not ours
 * @param stop stops it, or leaves it alone where somebody else runs it
 */
record PulsarServer(
    URI url,
    PulsarAdmin admin,
    String description,
    TestTokens tokens,
    Optional<TlsEndpoint> tls,
    PulsarProcess process,
    Runnable stop) {
  private static final String IMAGE = "apachepulsar/pulsar:" + PulsarProcess.version();
  private static final int IMAGE_PORT = 6650;
  private static final int IMAGE_WEB_PORT = 8080;
  private static final Duration ANSWER_LIMIT = Duration.ofMinutes(10);

  /** Those that end with the JVM, by whether they are secured; guarded by the class. */
  private static final Map<Boolean, PulsarServer> SHARED = new HashMap<>();

  /** One that is started at the first call, and that only the end of the JVM stops. */
  static synchronized PulsarServer shared(boolean secured) {
    if (!SHARED.containsKey(secured)) {
      PulsarServer own = secured ? PulsarProcess.start(true) : start();
      Runtime.getRuntime().addShutdownHook(new Thread(own.stop));
      SHARED.put(
          secured,
          new PulsarServer(
              own.url, own.admin, own.description, own.tokens, own.tls, own.process, () -> {}));
    }
    return SHARED.get(secured);
  }

  /** One that lets everybody in, the first that there is in the order of {@link Kind}. */
  static PulsarServer start() {
    return new BrokerChoice<PulsarServer>("pulsar")
        .offer(Kind.ADDRESS, PulsarServer::given)
        .offer(Kind.DOCKER, PulsarServer::contained)
        .offer(Kind.EMBEDDED, () -> Optional.of(PulsarProcess.start(false)))
        .start();
  }

  private static Optional<PulsarServer> given() {
    String url = System.getProperty(PulsarTestBroker.URL_PROPERTY, "");
    if (url.isBlank()) {
      return Optional.empty();
    }
    String web = System.getProperty(PulsarTestBroker.ADMIN_URL_PROPERTY, "");
    return Optional.of(
        open(
            URI.create(url),
            URI.create(web.isBlank() ? "http://127.0.0.1:" + IMAGE_WEB_PORT : web),
            "given address",
            () -> {}));
  }

  private static Optional<PulsarServer> contained() {
    return BrokerContainer.start(
            IMAGE,
            List.of(IMAGE_PORT, IMAGE_WEB_PORT),
            "bin/pulsar",
            "standalone",
            "--no-functions-worker",
            "--no-stream-storage")
        .map(docker ->
            open(
                URI.create("pulsar://" + docker.host() + ":" + docker.port(IMAGE_PORT)),
                URI.create("http://" + docker.host() + ":" + docker.port(IMAGE_WEB_PORT)),
                "container",
                docker::close));
  }

  private static PulsarServer open(URI url, URI webUrl, String kind, Runnable stop) {
    return answering(url, new PulsarAdmin(webUrl, null), kind, null, Optional.empty(), null, stop);
  }

  /**
   * Waits until the broker has all that a new one makes for itself.
   *
   * @param kind how it was come by
   */
  static PulsarServer answering(
      URI url,
      PulsarAdmin admin,
      String kind,
      TestTokens tokens,
      Optional<TlsEndpoint> tls,
      PulsarProcess process,
      Runnable stop) {
    String version =
        Await.value("Pulsar broker on " + url + " answers", ANSWER_LIMIT, admin::version);
    return new PulsarServer(
        url, admin, "Pulsar " + version + " (" + kind + ")", tokens, tls, process, stop);
  }

  /** Empty where somebody else runs it. */
  Optional<Administrator.Crash> crash() {
    return Optional.ofNullable(process)
        .map(own ->
            (losesWrites, meanwhile) -> {
              if (!losesWrites) {
                admin.unload();
              }
              own.kill();
              try {
                meanwhile.run();
              } finally {
                own.launch();
                Await.value(
                    "Pulsar broker on " + url + " answers again", ANSWER_LIMIT, admin::version);
              }
            });
  }

  /** Returns false where somebody else runs it. */
  boolean restart() throws IOException, InterruptedException {
    if (process != null) {
      admin.unload();
      process.restart();
      Await.value("Pulsar broker on " + url + " answers again", ANSWER_LIMIT, admin::version);
    }
    return process != null;
  }
}
