package com.babelqueue.connect.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import javassist.bytecode.AccessFlag;
import javassist.bytecode.AttributeInfo;
import javassist.bytecode.ClassFile;
import javassist.bytecode.FieldInfo;
import javassist.bytecode.MethodInfo;
import javassist.bytecode.SignatureAttribute;

/**
 * Which types are public API: those of the transforms' jar, those that "Add a broker" in {@code
 * docs/development/architecture.md} names, and all that their public and protected signatures
 * reach.
 */
final class PublicApi {
  private static final String ROOT = "com.babelqueue.connect.";

  private static final List<String> FOR_A_NEW_BROKER =
      List.of(
          "broker.BrokerBinding",
          "source.Receiver",
          "source.PullReceiver",
          "source.SourceConfig",
          "source.BridgeSourceConnector",
          "source.BridgeSourceTask",
          "source.QueueListing",
          "sink.Sender",
          "sink.SinkConfig",
          "sink.BridgeSinkConnector",
          "sink.BridgeSinkTask",
          "harness.TestBroker",
          "contract.SourceContract",
          "contract.SinkContract",
          "contract.RoundTripContract",
          "contract.SourcePluginContract",
          "contract.SinkPluginContract",
          "contract.SettingsReferenceContract",
          "contract.TlsContract",
          "contract.SourceConformance",
          "contract.SinkConformance");

  /** What the page also names from the second release on. */
  private static final List<String> NAMED_LATER =
      List.of(
          "source.PushReceiver",
          "source.flow.CreditTerms",
          "source.flow.PrefetchBuffer",
          "receivers.ReceiverContract",
          "contract.Capabilities");

  /** What it also names from the fourth release on. */
  private static final List<String> NAMED_SINCE_1_2 =
      List.of("contract.DeploymentContract", "contract.QueueKind");

  private static final Pattern OUR_TYPE = Pattern.compile("L(com/babelqueue/[\\w/$]+)");

  private PublicApi() {}

  /**
   * The binary names of the types.
   *
   * @param jars all modules that have some of them
   */
  static Set<String> of(Release release, List<Path> jars) throws IOException {
    Map<String, ClassFile> types = new HashMap<>();
    for (Path jar : jars) {
      types.putAll(read(jar));
    }
    Deque<String> open = new ArrayDeque<>();
    FOR_A_NEW_BROKER.forEach(name -> open.add(ROOT + name));
    if (!release.isFirst()) {
      NAMED_LATER.forEach(name -> open.add(ROOT + name));
    }
    if (Release.all().indexOf(release) >= 3) {
      NAMED_SINCE_1_2.forEach(name -> open.add(ROOT + name));
    }
    assertThat(types.keySet()).containsAll(open);
    read(release.library("smt")).values().stream()
        .filter(type -> isVisible(type.getAccessFlags()) && !type.getName().contains("$"))
        .forEach(type -> open.add(type.getName()));

    Set<String> api = new TreeSet<>();
    while (!open.isEmpty()) {
      ClassFile type = types.get(open.remove());
      if (type != null && api.add(type.getName())) {
        open.addAll(reachedBy(type));
        types.values().stream()
            .filter(nested -> nested.getName().startsWith(type.getName() + "$"))
            .filter(nested -> isVisible(nested.getAccessFlags()))
            .forEach(nested -> open.add(nested.getName()));
      }
    }
    return api;
  }

  private static List<String> reachedBy(ClassFile type) {
    List<String> reached = new ArrayList<>(List.of(type.getInterfaces()));
    reached.add(type.getSuperclass());
    StringBuilder signatures =
        new StringBuilder(generic(type.getAttribute(SignatureAttribute.tag)));
    for (MethodInfo method : type.getMethods()) {
      if (isVisible(method.getAccessFlags())) {
        signatures.append(method.getDescriptor());
        signatures.append(generic(method.getAttribute(SignatureAttribute.tag)));
        if (method.getExceptionsAttribute() != null) {
          reached.addAll(List.of(method.getExceptionsAttribute().getExceptions()));
        }
      }
    }
    for (FieldInfo field : type.getFields()) {
      if (isVisible(field.getAccessFlags())) {
        signatures.append(field.getDescriptor());
        signatures.append(generic(field.getAttribute(SignatureAttribute.tag)));
      }
    }
    OUR_TYPE
        .matcher(signatures)
        .results()
        .forEach(found -> reached.add(found.group(1).replace('/', '.')));
    return reached;
  }

  private static String generic(AttributeInfo attribute) {
    return attribute instanceof SignatureAttribute generic ? generic.getSignature() : "";
  }

  static boolean isVisible(int flags) {
    return AccessFlag.isPublic(flags) || AccessFlag.isProtected(flags);
  }

  private static Map<String, ClassFile> read(Path jar) throws IOException {
    Map<String, ClassFile> types = new HashMap<>();
    try (JarFile file = new JarFile(jar.toFile())) {
      for (JarEntry entry : Collections.list(file.entries())) {
        if (entry.getName().endsWith(".class")) {
          try (DataInputStream in = new DataInputStream(file.getInputStream(entry))) {
            ClassFile type = new ClassFile(in);
            types.put(type.getName(), type);
          }
        }
      }
    }
    return types;
  }
}
