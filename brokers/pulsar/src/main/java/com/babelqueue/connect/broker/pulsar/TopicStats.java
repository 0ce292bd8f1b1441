package com.babelqueue.connect.broker.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.HttpAddress;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.envelope.JsonScalars;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pulsar.client.api.Authentication;
import org.apache.pulsar.client.api.AuthenticationDataProvider;
import org.jspecify.annotations.Nullable;

/**
 * Reads backlogs and consumers from Pulsar's admin API, since its client cannot ask for them. For
 * one thread.
 */
public final class TopicStats implements AutoCloseable {
  public static final Setting<String> ADMIN_URL =
      Setting.text("pulsar.admin.url", "", new HttpAddress())
          .low(
              "Admin URL",
              "The cluster's web service, such as https://pulsar:8443, for the metric QueueDepth of pulsar.topics."
                  + " It gets the connector's credentials. Empty: the depth is unknown.");

  private static final int CONNECT_MS = 5_000;
  private static final int MOST_BYTES = 8 << 20;

  private static final int MOST_CONSUMERS = 100;
  private static final String PLAIN = "/stats";
  private static final String PARTITIONED = "/partitioned-stats?perPartition=false";

  private final PulsarSettings settings;
  private final String url;
  private final String subscription;
  private final @Nullable Authentication login;

  /** The resource that last had each topic's statistics. */
  private final Map<String, String> resources = new HashMap<>();

  private boolean started;

  public TopicStats(PulsarSettings settings, String url, String subscription)
      throws BrokerException {
    this.settings = settings;
    this.url = url;
    this.subscription = subscription;
    this.login = settings.authentication();
  }

  /** How many entries of the subscription are due and unacknowledged; a batch counts as one. */
  public Optional<Long> backlog(PulsarTopic topic) throws BrokerException {
    return read(topic)
        .map(
            stats ->
                JsonScalars.at(
                    stats, List.of("subscriptions", subscription, "msgBacklogNoDelayed")))
        .map(Long::valueOf);
  }

  /** How many consumers the subscription has; 0 also if it does not exist. */
  public int consumers(PulsarTopic topic) throws BrokerException {
    byte[] stats = read(topic).orElse(new byte[0]);
    Set<String> names = new HashSet<>();
    for (int i = 0; i < MOST_CONSUMERS; i++) {
      String name =
          JsonScalars.at(
              stats,
              List.of(
                  "subscriptions", subscription, "consumers", Integer.toString(i), "consumerName"));
      if (name == null) {
        break;
      }
      // A consumer is listed once for each partition.
      names.add(name);
    }
    return names.size();
  }

  private Optional<byte[]> read(PulsarTopic topic) throws BrokerException {
    String path =
        URLEncoder.encode(topic.fullName().replace("://", "/"), UTF_8).replace("%2F", "/");
    try {
      if (login != null && !started) {
        login.start();
        started = true;
      }
      String known = resources.remove(path);
      for (String resource : known == null ? List.of(PLAIN, PARTITIONED) : List.of(known)) {
        HttpURLConnection call = call(URI.create(url).resolve("/admin/v2/" + path + resource));
        if (call.getResponseCode() == 307) {
          // The topic's owner is another broker, and Java would follow without the credentials.
          URI owner = URI.create(call.getHeaderField("Location"));
          call = url.startsWith(owner.getScheme() + ":") ? call(owner) : call;
        }
        if (call.getResponseCode() != HttpURLConnection.HTTP_NOT_FOUND) {
          resources.put(path, resource);
          try (InputStream body = call.getInputStream()) {
            return Optional.of(body.readNBytes(MOST_BYTES));
          }
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      throw BrokerException.misconfigured(
          ADMIN_URL.key(), "gives no statistics of topic " + topic.name(), e);
    }
  }

  private HttpURLConnection call(URI uri) throws IOException, BrokerException {
    HttpURLConnection call = settings.tls().call(uri.toString(), CONNECT_MS);
    call.setInstanceFollowRedirects(false);
    call.setRequestProperty("Accept", "application/json");
    AuthenticationDataProvider data = login == null ? null : login.getAuthData(uri.getHost());
    try {
      if (data != null && data.hasDataForHttp()) {
        data.getHttpHeaders()
            .forEach(header -> call.setRequestProperty(header.getKey(), header.getValue()));
      }
    } catch (Exception e) {
      throw new IOException("The credentials cannot be read", e);
    }
    return call;
  }

  @Override
  public void close() {
    try {
      if (login != null) {
        login.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
