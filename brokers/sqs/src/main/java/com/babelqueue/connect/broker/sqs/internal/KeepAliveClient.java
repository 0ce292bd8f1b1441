package com.babelqueue.connect.broker.sqs.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.http.Header;
import org.apache.http.HttpException;
import org.apache.http.HttpResponse;
import org.apache.http.conn.EofSensorInputStream;
import org.apache.http.conn.EofSensorWatcher;
import org.apache.http.entity.ByteArrayEntity;
import org.apache.http.impl.DefaultBHttpClientConnection;
import org.apache.http.impl.DefaultConnectionReuseStrategy;
import org.apache.http.message.BasicHttpEntityEnclosingRequest;
import org.apache.http.protocol.BasicHttpContext;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.http.SystemPropertyTlsKeyManagersProvider;

/**
 * Sends requests to one server over persistent connections of Apache HttpCore. Apache's full client
 * is avoided because its routing, cookies, redirects and authentication take 40% of a call's CPU
 * time. This class cannot use a proxy. Thread-safe.
 */
public final class KeepAliveClient implements SdkHttpClient {
  /**
   * The idle time after which a connection is checked before reuse, since the server may have
   * closed it. The check takes a millisecond.
   */
  private static final long CHECK_AFTER_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * The idle time after which a connection is discarded, since a gateway may have dropped it
   * silently.
   */
  private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(60);

  private static final int BUFFER_BYTES = 16 * 1024;

  private final long poolMillis;
  private final int connectMillis;
  private final int socketMillis;
  private final Semaphore permits;

  /** The idle connections, the most recently used first. */
  private final Deque<Connection> idle = new ConcurrentLinkedDeque<>();

  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /** The TLS socket factory, or null before the first TLS connection. Guarded by this. */
  private @Nullable SSLSocketFactory tls;

  /**
   * Creates a client with an empty pool.
   *
   * @param poolTimeout the longest wait for a free connection
   * @param socketTimeout the read timeout
   */
  public KeepAliveClient(
      int maxConnections, Duration poolTimeout, Duration connectTimeout, Duration socketTimeout) {
    this.poolMillis = poolTimeout.toMillis();
    this.permits = new Semaphore(maxConnections);
    this.connectMillis = (int) connectTimeout.toMillis();
    this.socketMillis = (int) Math.min(Integer.MAX_VALUE, socketTimeout.toMillis());
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    return new Exchange(request);
  }

  @Override
  public String clientName() {
    return "HttpCore";
  }

  /** Closes all connections, which also aborts the requests in flight. */
  @Override
  public void close() {
    closed = true;
    sockets.forEach(this::discard);
  }

  /** Closes the plain socket underneath TLS, which never blocks. */
  private void discard(Socket socket) {
    sockets.remove(socket);
    try {
      socket.close();
    } catch (IOException e) {
      // The socket is closed despite the exception.
    }
  }

  private @Nullable Connection reusable() {
    long now = System.nanoTime();
    for (Connection oldest = idle.peekLast();
        oldest != null && now - oldest.idleSince > MAX_IDLE_NANOS;
        oldest = idle.peekLast()) {
      if (idle.removeLastOccurrence(oldest)) {
        discard(oldest.socket);
      }
    }
    for (Connection next = idle.pollFirst(); next != null; next = idle.pollFirst()) {
      if (now - next.idleSince < CHECK_AFTER_NANOS || !next.http.isStale()) {
        return next;
      }
      discard(next.socket);
    }
    return null;
  }

  /**
   * Returns a socket factory with the JVM's trust store and key store, like the SDK's own clients.
   */
  private synchronized SSLSocketFactory tls() throws SSLException {
    if (tls == null) {
      try {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(SystemPropertyTlsKeyManagersProvider.create().keyManagers(), null, null);
        tls = context.getSocketFactory();
      } catch (GeneralSecurityException e) {
        throw new SSLException("the JVM's TLS settings cannot be used", e);
      }
    }
    return tls;
  }

  private static final class Connection {
    private final Socket socket;
    private final DefaultBHttpClientConnection http =
        new DefaultBHttpClientConnection(BUFFER_BYTES);

    /**
     * When the connection became idle, in nanoseconds. Written by the thread that returns it to the
     * pool.
     */
    private volatile long idleSince;

    Connection(Socket socket) {
      this.socket = socket;
    }
  }

  /** One request and its response. Used by one thread, except for {@link #abort}. */
  private final class Exchange implements ExecutableHttpRequest, EofSensorWatcher {
    private final HttpExecuteRequest request;
    private boolean keepAlive;

    // The next three fields are guarded by this.
    private @Nullable Connection connection;
    private boolean permitted;
    private boolean ended;

    Exchange(HttpExecuteRequest request) {
      this.request = request;
    }

    @Override
    public HttpExecuteResponse call() throws IOException {
      boolean responded = false;
      try {
        acquirePermit();
        Connection known = reusable();
        HttpExecuteResponse response = exchange((known == null ? connect() : use(known)).http);
        responded = true;
        return response;
      } catch (HttpException e) {
        throw new IOException("the server does not speak HTTP", e);
      } finally {
        if (!responded) {
          abort();
        }
      }
    }

    private void acquirePermit() throws IOException {
      try {
        if (!permits.tryAcquire(poolMillis, TimeUnit.MILLISECONDS)) {
          throw new IOException("all connections are in use; raise sqs.max.connections");
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while all connections were in use");
      }
      synchronized (this) {
        permitted = true;
      }
    }

    private synchronized Connection use(Connection next) throws IOException {
      connection = next;
      if (ended || closed) {
        throw new SocketException("the request was aborted");
      }
      return next;
    }

    /** Opens a connection, trying each address of the host in turn. */
    private Connection connect() throws IOException {
      SdkHttpRequest to = request.httpRequest();
      InetAddress[] addresses = InetAddress.getAllByName(to.host());
      for (int i = 0; ; i++) {
        Socket socket = new Socket();
        sockets.add(socket);
        Connection next = use(new Connection(socket));
        try {
          socket.connect(new InetSocketAddress(addresses[i], to.port()), connectMillis);
        } catch (IOException e) {
          discard(socket);
          if (i == addresses.length - 1) {
            throw new IOException(
                "connecting to " + to.host() + ":" + to.port() + " failed: " + e.getMessage(), e);
          }
          continue;
        }
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
        socket.setSoTimeout(socketMillis);
        next.http.bind(to.protocol().equals("https") ? secure(socket, to) : socket);
        return next;
      }
    }

    private Socket secure(Socket plain, SdkHttpRequest to) throws IOException {
      SSLSocket socket = (SSLSocket) tls().createSocket(plain, to.host(), to.port(), true);
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      return socket;
    }

    private HttpExecuteResponse exchange(DefaultBHttpClientConnection http)
        throws IOException, HttpException {
      BasicHttpEntityEnclosingRequest post = post();
      http.sendRequestHeader(post);
      http.sendRequestEntity(post);
      http.flush();
      HttpResponse response = http.receiveResponseHeader();
      while (response.getStatusLine().getStatusCode() < 200) {
        response = http.receiveResponseHeader();
      }
      http.receiveResponseEntity(response);
      keepAlive =
          DefaultConnectionReuseStrategy.INSTANCE.keepAlive(response, new BasicHttpContext());
      SdkHttpResponse.Builder head =
          SdkHttpResponse.builder().statusCode(response.getStatusLine().getStatusCode());
      for (Header header : response.getAllHeaders()) {
        head.appendHeader(header.getName(), header.getValue());
      }
      InputStream body = new EofSensorInputStream(response.getEntity().getContent(), this);
      return HttpExecuteResponse.builder()
          .response(head.build())
          .responseBody(AbortableInputStream.create(body, this))
          .build();
    }

    /**
     * Builds the HTTP request. Every SQS request has a body and no query, and the signer has set
     * its Host header.
     */
    private BasicHttpEntityEnclosingRequest post() throws IOException {
      SdkHttpRequest head = request.httpRequest();
      BasicHttpEntityEnclosingRequest post =
          new BasicHttpEntityEnclosingRequest(
              head.method().name(), head.encodedPath().isEmpty() ? "/" : head.encodedPath());
      head.forEachHeader(
          (name, values) -> {
            for (String value : values) {
              post.addHeader(name, value);
            }
          });
      try (InputStream content = request.contentStreamProvider().orElseThrow().newStream()) {
        post.setEntity(new ByteArrayEntity(content.readAllBytes()));
      }
      return post;
    }

    @Override
    public boolean eofDetected(InputStream body) {
      end(keepAlive);
      return false;
    }

    @Override
    public boolean streamClosed(InputStream body) throws IOException {
      // A caller that read all the JSON may not have reached the end of the stream, so read once
      // more. The connection is reused only if the stream has ended.
      boolean atEnd = false;
      try {
        atEnd = body.read() < 0;
      } finally {
        end(keepAlive && atEnd);
      }
      return false;
    }

    @Override
    public boolean streamAbort(InputStream body) {
      abort();
      return false;
    }

    @Override
    public void abort() {
      end(false);
    }

    private synchronized void end(boolean reuse) {
      ended = true;
      if (connection != null && reuse) {
        connection.idleSince = System.nanoTime();
        idle.addFirst(connection);
      } else if (connection != null) {
        discard(connection.socket);
      }
      connection = null;
      if (permitted) {
        permitted = false;
        permits.release();
      }
    }
  }
}
