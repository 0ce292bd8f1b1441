package com.babelqueue.connect.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * Key and certificate of a test server: self-signed, valid for two days, made anew in each run.
 * Files lie in the directory given and go with it.
 *
 * @param keyStore PKCS12 store with key and certificate, for servers written in Java
 * @param trustStore PKCS12 store with the certificate alone
 * @param clientStore PKCS12 store with a key and a certificate that the server's signs, for a
 *     client; null where clients need none
 * @param password the password of the stores
 * @param certificatePem the certificate as PEM
 * @param privateKeyPem the key as PEM (PKCS8), for servers that are not written in Java
 */
public record TlsMaterial(
    Path keyStore,
    Path trustStore,
    Path clientStore,
    String password,
    Path certificatePem,
    Path privateKeyPem) {
  private static final String ALIAS = "server";
  private static final String CLIENT = "client";
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /** Makes them; stores and files lie in the directory. */
  public static TlsMaterial create(TempDirectory directory, TlsListener listener) {
    return create(directory, listener, List.of());
  }

  /** The same with a certificate that also names these hosts. */
  public static TlsMaterial create(
      TempDirectory directory, TlsListener listener, List<String> hosts) {
    String password = "changeit";
    Path keyStore = directory.path().resolve("server.p12");
    boolean forAll = listener == TlsListener.FOR_ALL;
    runKeytool(
        directory,
        keyStore,
        password,
        ALIAS,
        "BasicConstraints:critical=ca:true",
        "SubjectAlternativeName=dns:localhost"
            + hosts.stream().map(host -> ",dns:" + host).collect(Collectors.joining())
            + (forAll ? ",ip:127.0.0.1" : ""));
    if (!forAll) {
      runKeytool(directory, keyStore, password, CLIENT, "ExtendedKeyUsage=clientAuth");
    }
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      try (InputStream in = Files.newInputStream(keyStore)) {
        store.load(in, password.toCharArray());
      }
      byte[] certificate = store.getCertificate(ALIAS).getEncoded();
      byte[] key = store.getKey(ALIAS, password.toCharArray()).getEncoded();
      return new TlsMaterial(
          keyStore,
          write(
              directory.path().resolve("trust.p12"),
              password,
              trusted -> trusted.setCertificateEntry(ALIAS, store.getCertificate(ALIAS))),
          forAll
              ? null
              : write(
                  directory.path().resolve("client.p12"),
                  password,
                  client ->
                      client.setKeyEntry(
                          CLIENT,
                          store.getKey(CLIENT, password.toCharArray()),
                          password.toCharArray(),
                          store.getCertificateChain(CLIENT))),
          password,
          directory.write("server-cert.pem", pem("CERTIFICATE", certificate)),
          directory.write("server-key.pem", pem("PRIVATE KEY", key)));
    } catch (IOException | GeneralSecurityException e) {
      throw new HarnessException("no TLS key for the test server", e);
    }
  }

  /** What a client needs to reach the listener on a port. */
  public TlsEndpoint endpoint(int port) {
    return new TlsEndpoint(port, trustStore, password, certificatePem, clientStore);
  }

  /** What a server in this JVM needs to present the certificate. */
  public SSLContext serverContext() {
    try {
      KeyStore store = KeyStore.getInstance(keyStore.toFile(), password.toCharArray());
      store.deleteEntry(CLIENT);
      KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
      keys.init(store, password.toCharArray());
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), null, null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new HarnessException("the test server's TLS key is not readable", e);
    }
  }

  private static Path write(Path file, String password, Entry entry)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    entry.addTo(store);
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, password.toCharArray());
    }
    return file;
  }

  /** Makes a pair of keys; what is not the server's own is signed by it. */
  private static void runKeytool(
      TempDirectory directory, Path keyStore, String password, String alias, String... extensions) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                "-genkeypair",
                "-alias",
                alias,
                "-keyalg",
                "RSA",
                "-keysize",
                "2048",
                "-validity",
                "2",
                "-dname",
                "CN=" + alias,
                "-storetype",
                "PKCS12",
                "-keystore",
                keyStore.toString(),
                "-storepass",
                password));
    for (String extension : extensions) {
      command.addAll(List.of("-ext", extension));
    }
    if (!alias.equals(ALIAS)) {
      command.addAll(List.of("-signer", ALIAS));
    }
    ChildProcess process =
        ChildProcess.start(
            "keytool",
            new ProcessBuilder(command),
            directory.path().resolve("keytool-" + alias + ".out"));
    process.awaitEnd(LIMIT);
    if (!Files.isRegularFile(keyStore)) {
      throw new HarnessException("keytool made no key:\n" + process.outputTail());
    }
  }

  private static String pem(String type, byte[] content) {
    return "-----BEGIN "
        + type
        + "-----\n"
        + Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII))
            .encodeToString(content)
        + "\n-----END "
        + type
        + "-----\n";
  }

  /** What a store is to hold. */
  @FunctionalInterface
  private interface Entry {
    void addTo(KeyStore store) throws GeneralSecurityException;
  }
}
