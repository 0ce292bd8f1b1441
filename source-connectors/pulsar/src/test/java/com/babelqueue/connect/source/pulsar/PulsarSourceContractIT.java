package com.babelqueue.connect.source.pulsar;

import static com.babelqueue.connect.contract.Capability.WILDCARDS;

import com.babelqueue.connect.contract.Capabilities;
import com.babelqueue.connect.contract.GroupedQueue;
import com.babelqueue.connect.contract.SourceContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import java.util.Map;
import java.util.Optional;

/** The promises of every source, kept for Pulsar. */
class PulsarSourceContractIT extends SourceContract {
  @Override
  protected TestBroker startBroker() {
    return PulsarTestBroker.shared();
  }

  /** Its client reconnects by itself. */
  @Override
  protected boolean missesAnOutageWhileIdle() {
    return true;
  }

  @Override
  protected Capabilities capabilities() {
    return super.capabilities()
        .without(WILDCARDS, "the Pulsar client matches topic patterns itself");
  }

  @Override
  protected String versionHeader() {
    return "bq-schema-version";
  }

  /** One that shares its subscription gets what the last link had after what came later. */
  @Override
  protected Map<String, String> ordered() {
    return Map.of("pulsar.subscription.type", "Failover");
  }

  /** The client gives out permits by half its queue, which is a sixth of the bound. */
  @Override
  protected int surelyInFlight() {
    return super.surelyInFlight() * 4 / 5;
  }

  /** It keeps nothing for a consumer that is away. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    return new UnfitQueue(
        "pulsar.topics", Map.of("pulsar.topics", "non-persistent://public/default/" + name));
  }

  @Override
  protected Optional<GroupedQueue> createGroupedQueue(TestBroker at, String name) throws Exception {
    return Optional.of(
        GroupedQueue.unlocked(
            at, name, Map.of("pulsar.subscription.type", "Key_Shared", "kafka.key", "none")));
  }
}
