package com.babelqueue.connect.testbroker.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ChildProcess;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.InstalledServers;
import com.babelqueue.connect.harness.TempDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** moto, a second implementation of SQS that also has SNS, as a child process. Stateless. */
public final class Moto {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /**
   * moto has no lock around a receive or a delete, so parallel calls could get the same message or
   * bring a deleted one back. With this interval Python switches threads only where one blocks.
   *
   * <p>For each message that it takes or delivers, moto reads its clock several times for every
   * message in the queue. With its own slow clock, calls outlast their locks on a busy machine.
   */
  private static final String SERVER =
      """
      import sys, time, moto.server, moto.sqs.models
      sys.setswitchinterval(60)
      moto.sqs.models.unix_time_millis = lambda: time.time() * 1000
      moto.server.main()
      """;

  private Moto() {}

  static SqsServer start() {
    Optional<Path> folder = InstalledServers.folder("moto");
    assumeTrue(folder.isPresent(), "no moto; run conformance/brokers/sqs/install-moto");
    TempDirectory directory = TempDirectory.create("moto");
    int port = FreePorts.next();
    ChildProcess process =
        ChildProcess.startApart(
            "moto",
            new ProcessBuilder(
                folder.get().resolve("bin/python").toString(),
                "-c",
                SERVER,
                "--host=127.0.0.1",
                "--port=" + port),
            directory.path().resolve("output"));
    Await.until(
        "moto listens",
        LIMIT,
        () -> {
          if (!process.isAlive()) {
            throw new AssertionError("moto ended:\n" + process.outputTail());
          }
          new Socket(InetAddress.getLoopbackAddress(), port).close();
          return true;
        });
    return new SqsServer(
        InetSocketAddress.createUnresolved("127.0.0.1", port),
        "moto 5.2 (binary)",
        () -> {
          process.kill();
          directory.close();
        });
  }

  /** moto checks no signature, but reads region and service from it. */
  static String signature(String service) {
    return "AWS4-HMAC-SHA256 Credential=any/20260101/%s/%s/aws4_request, SignedHeaders=host, Signature=0"
        .formatted(SqsTestBroker.REGION, service);
  }

  /**
   * Calls SNS in its query protocol.
   *
   * @return the XML of the response
   */
  public static String sns(InetSocketAddress moto, String action, Map<String, String> parameters)
      throws IOException, InterruptedException {
    String form =
        parameters.entrySet().stream()
            .map(one -> "&" + one.getKey() + "=" + URLEncoder.encode(one.getValue(), UTF_8))
            .collect(Collectors.joining("", "Version=2010-03-31&Action=" + action, ""));
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      HttpResponse<String> response =
          http.send(
              HttpRequest.newBuilder(URI.create(SqsTestBroker.endpoint(moto)))
                  .header("Authorization", signature("sns"))
                  .header("Content-Type", "application/x-www-form-urlencoded")
                  .timeout(LIMIT)
                  .POST(HttpRequest.BodyPublishers.ofString(form))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() != 200) {
        throw new IOException("SNS refused " + action + ": " + response.body());
      }
      return response.body();
    }
  }
}
