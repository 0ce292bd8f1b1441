package com.babelqueue.connect.sink.pulsar;

import com.babelqueue.connect.contract.RoundTripContract;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;

/** Kafka to Pulsar and back, encrypted on the way, with the record's key as the message key. */
class PulsarRoundTripIT extends RoundTripContract {
  private final TempDirectory directory = TempDirectory.create("keys");

  @AfterAll
  void deleteKeys() {
    directory.close();
  }

  @Override
  protected void prepare(Map<String, String> sink, Map<String, String> source) {
    TlsMaterial key = TlsMaterial.create(directory, TlsListener.FOR_ALL);
    sink.put("pulsar.encryption.keys", "orders=" + key.certificatePem());
    source.put("pulsar.decryption.keys", "orders=" + key.privateKeyPem());
  }

  @Override
  protected TestBroker startBroker() {
    return PulsarTestBroker.secured();
  }

  @Override
  protected String keyPolicy() {
    return "group";
  }
}
