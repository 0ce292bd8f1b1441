package com.babelqueue.connect.transforms;

import com.babelqueue.connect.envelope.JsonMembers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A validated mesh event (MESH-6 to MESH-9). Immutable, except for the shared body array.
 *
 * @param body the bare payload, JSON; not a copy, not to be changed
 * @param others the headers that the format does not define, in their order; they are kept (MESH-8)
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
record MeshMessage(
    MeshSubject subject, MeshHeaders headers, byte[] body, Map<String, String> others) {
  private static final List<String> ENVELOPE_PARTS =
      List.of("module", "node", "key", "headers", "subject");

  /** Creates an event from individually validated parts, and checks that they are consistent. */
  static MeshMessage of(
      MeshSubject subject, MeshHeaders headers, byte[] body, Map<String, String> others)
      throws MeshViolation {
    if (!headers.source().equals(subject.module())) {
      throw new MeshViolation("has a header x-source that differs from its subject's module");
    }
    JsonMembers members = members(body);
    if (members != null && isEnvelope(members)) {
      throw new MeshViolation("has a mesh event nested in its payload; send the payload alone");
    }
    return new MeshMessage(subject, headers, body, others);
  }

  /** Returns the members of a JSON text, or null if it is not an object. */
  static @Nullable JsonMembers members(byte[] json) throws MeshViolation {
    try {
      return JsonMembers.lastOf(json);
    } catch (IllegalArgumentException e) {
      throw new MeshViolation("has a value that " + e.getMessage());
    }
  }

  private static boolean isEnvelope(JsonMembers body) throws MeshViolation {
    Set<String> names = body.names();
    for (String name : MeshHeaders.REQUIRED) {
      if (name.startsWith("x-") && names.contains(name)) {
        return true;
      }
    }
    if (names.contains("body")
        && ENVELOPE_PARTS.stream().filter(names::contains).limit(2).count() == 2) {
      return true;
    }
    byte[] headers = body.bytes("headers");
    JsonMembers inner = headers == null ? null : members(headers);
    return inner != null && MeshHeaders.REQUIRED.stream().anyMatch(inner.names()::contains);
  }
}
