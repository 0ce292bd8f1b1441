package com.babelqueue.connect.contract;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.KafkaServer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.utils.internals.SecurityUtils;

/**
 * Gives a client of Kafka a name and access control lists. A right is an operation, a type of
 * resource and a name, such as {@code Write Topic orders}; a star ends the beginning of a name.
 * Stateless.
 */
public final class KafkaRights {
  private KafkaRights() {}

  /**
   * Allows a new user these things and nothing else.
   *
   * @param kafka started with users
   * @param prefixes what stands before the settings of the connector's clients that are this user,
   *     such as {@code kafka.client.}
   * @return the settings with which they are
   */
  public static Map<String, String> give(KafkaServer kafka, List<String> rights, String... prefixes)
      throws ExecutionException, InterruptedException, TimeoutException {
    String user = "user-" + System.nanoTime();
    List<AclBinding> bindings = new ArrayList<>();
    for (String right : rights) {
      String[] words = right.split(" ", 3);
      boolean begins = words[2].endsWith("*");
      bindings.add(
          new AclBinding(
              new ResourcePattern(
                  SecurityUtils.resourceType(words[1]),
                  words[2].replace("*", ""),
                  begins ? PatternType.PREFIXED : PatternType.LITERAL),
              new AccessControlEntry(
                  "User:" + user,
                  "*",
                  SecurityUtils.operation(words[0]),
                  AclPermissionType.ALLOW)));
    }
    try (Admin admin = kafka.admin()) {
      admin.createAcls(bindings).all().get(Stage.LIMIT.toSeconds(), TimeUnit.SECONDS);
      // The controller responds before the broker has applied them.
      Await.until(
          "the ACLs apply",
          Stage.LIMIT,
          () -> admin.describeAcls(AclBindingFilter.ANY).values().get().containsAll(bindings));
    }
    Map<String, String> settings = new HashMap<>();
    for (String prefix : prefixes) {
      kafka.login(user).forEach((key, value) -> settings.put(prefix + key, value));
    }
    // A connector's own clients have the address in a setting of its own.
    String address = settings.remove("kafka.client.bootstrap.servers");
    if (address != null) {
      settings.put("kafka.bootstrap.servers", address);
    }
    return settings;
  }
}
