package com.babelqueue.connect.deployment;

import com.babelqueue.connect.contract.DeploymentContract;
import com.babelqueue.connect.contract.QueueKind;
import com.babelqueue.connect.contract.QueueKind.Ordering;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;

/** Failover subscriptions, and the default: shared, or with exactly-once exclusive. */
class PulsarDeploymentIT extends DeploymentContract {
  @AutoClose private final TempDirectory keys = TempDirectory.create("keys");

  @Override
  protected List<QueueKind> startQueues(boolean exactlyOnce) throws Exception {
    PulsarTestBroker broker = PulsarTestBroker.start();
    QueueKind usual = new QueueKind("default", broker).missingOutagesWhileIdle();
    if (exactlyOnce) {
      // Pulsar also deduplicates what it cannot read.
      TlsMaterial key = TlsMaterial.create(keys, TlsListener.FOR_ALL);
      broker.admin().deduplicate();
      broker.decryptWith(key.privateKeyPem());
      usual
          .sinksDeliver("exactly-once")
          .sinksWith(Map.of("pulsar.encryption.keys", "orders=" + key.certificatePem()));
    } else {
      usual.ordered(Ordering.NEVER);
    }
    return List.of(
        usual,
        new QueueKind("failover", broker)
            .sourcesWith(Map.of("pulsar.subscription.type", "Failover"))
            .missingOutagesWhileIdle()
            .withoutSinks());
  }
}
