package com.babelqueue.connect.source.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.pulsar.EncryptionKey;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.apache.pulsar.client.api.CryptoKeyReader;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.impl.DefaultCryptoKeyReader;
import org.junit.jupiter.api.Test;

/** A plain client encrypts; what the connector has no key for must be of use to whoever has one. */
@SystemTest
class EncryptedMessagesTest extends ReceiverFixture {
  private static final String ENCODING = "pulsar.content.encoding";
  private static final int TAG_BITS = 128;
  private static final int BATCHES = 10;

  @Test
  void whatCannotBeDecryptedHereCanBeElsewhere() throws Exception {
    KeyPairGenerator keys = KeyPairGenerator.getInstance("RSA");
    keys.initialize(2048);
    KeyPair key = keys.generateKeyPair();
    encrypt("k", new EncryptionKey(key.getPublic()), "hello");
    broker.send(topic, List.of("next"));
    broker.createQueue(topic + ".dlq");
    open(Map.of());

    List<Delivery> received = receive(2);

    assertThat(body(received.get(1))).isEqualTo("next");
    String encoding = encoding(received.get(0));
    assertThat(decrypted(received.get(0).body(), encoding, key)).isEqualTo("hello");
    assertThat(receiver.reject(received.subList(0, 1), "poison")).isEmpty();
    assertThat(broker.take(topic + ".dlq", 1, LIMIT).get(0).headers())
        .containsEntry(ENCODING, encoding);
  }

  /** A batch that nobody here can open comes as one message, and its neighbours go on. */
  @Test
  void whatItHasAKeyForIsReadWhateverIsBeside() throws Exception {
    try (TempDirectory directory = TempDirectory.create("keys")) {
      TlsMaterial key = TlsMaterial.create(directory, TlsListener.FOR_ALL);
      CryptoKeyReader known =
          DefaultCryptoKeyReader.builder()
              .defaultPublicKey(key.certificatePem().toUri().toString())
              .build();

      encrypt("orders", known, "1", "2", "3");
      encrypt("orders", EncryptionKey.unknown(), "4", "5");
      encrypt("unknown", known, "6");
      encrypt("orders", known, "7");
      open(Map.of("pulsar.decryption.keys", "orders=" + key.privateKeyPem()));

      List<Delivery> received = receive(6);

      assertThat(received)
          .filteredOn(delivery -> encoding(delivery) == null)
          .extracting(ReceiverFixture::body)
          .containsExactly("1", "2", "3", "7");
      assertThat(encoding(received.get(3))).contains("key.orders=", "batch=2");
      assertThat(encoding(received.get(4))).contains("key.unknown=");
      assertThat(receiver.accept(received)).isEmpty();
      assertThat(broker.unsettled(topic)).isZero();
    }
  }

  /** The cluster counts all messages of a batch as delivered, and the client takes it for one. */
  @Test
  void batchesThatNobodyCanOpenDoNotStopTheRest() throws Exception {
    CryptoKeyReader key = EncryptionKey.unknown();
    for (int batch = 0; batch < BATCHES; batch++) {
      encrypt("k", key, numbers(1, 50).toArray(String[]::new));
    }
    broker.send(topic, List.of("last"));
    open(Map.of("max.in.flight.messages", "100"));

    for (int batch = 0; batch < BATCHES; batch++) {
      List<Delivery> received = receive(1);
      assertThat(encoding(received.getFirst())).contains("batch=50");
      assertThat(receiver.accept(received)).isEmpty();
    }
    List<Delivery> last = receive(1);
    assertThat(bodies(last)).containsExactly("last");
    assertThat(receiver.accept(last)).isEmpty();
    assertThat(broker.unsettled(topic)).isZero();
  }

  /** Sends one batch. */
  private void encrypt(String name, CryptoKeyReader key, String... bodies) throws Exception {
    try (Producer<byte[]> producer =
        broker
            .client()
            .newProducer()
            .topic(topic)
            .enableBatching(bodies.length > 1)
            .batchingMaxPublishDelay(1, TimeUnit.MINUTES)
            .addEncryptionKey(name)
            .cryptoKeyReader(key)
            .create()) {
      List<CompletableFuture<MessageId>> sent =
          Arrays.stream(bodies).map(body -> producer.sendAsync(body.getBytes(UTF_8))).toList();
      producer.flush();
      sent.forEach(CompletableFuture::join);
    }
  }

  /** Null where the body is readable. */
  private static String encoding(Delivery delivery) {
    return delivery.headers().stream()
        .filter(header -> header.name().equals(ENCODING))
        .map(header -> (String) header.value())
        .findFirst()
        .orElse(null);
  }

  private static String decrypted(byte[] body, String encoding, KeyPair key)
      throws GeneralSecurityException {
    Map<String, String> parts =
        Arrays.stream(encoding.split("&", -1))
            .map(part -> part.split("=", 2))
            .collect(Collectors.toMap(part -> part[0], part -> part[1]));
    Cipher rsa = Cipher.getInstance("RSA/ECB/OAEPWithSHA-1AndMGF1Padding");
    rsa.init(Cipher.DECRYPT_MODE, key.getPrivate());
    byte[] dataKey = rsa.doFinal(Base64.getUrlDecoder().decode(parts.get("key.k")));
    Cipher aes = Cipher.getInstance("AES/GCM/NoPadding");
    aes.init(
        Cipher.DECRYPT_MODE,
        new SecretKeySpec(dataKey, "AES"),
        new GCMParameterSpec(TAG_BITS, Base64.getUrlDecoder().decode(parts.get("param"))));
    return new String(aes.doFinal(body), UTF_8);
  }
}
