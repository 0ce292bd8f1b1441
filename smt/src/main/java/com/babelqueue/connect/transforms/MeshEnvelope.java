package com.babelqueue.connect.transforms;

import static java.util.Objects.requireNonNullElse;

import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.EnvelopeWriter;
import com.babelqueue.connect.envelope.JsonMembers;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Converts a mesh event to a BabelQueue envelope, and back (K-MESH-4, K-MESH-5). The same event
 * always gives the same bytes, so a redelivery keeps its identity across the two formats.
 *
 * <p>The event headers {@code x-node} and {@code x-schema} have no envelope field, so they become
 * {@code meta.mesh_node} and {@code meta.mesh_schema}. If {@code created_at} or {@code trace_id}
 * cannot reproduce a header's exact text, {@code mesh_time} or {@code mesh_causation_id} is added.
 * Immutable.
 *
 * @param wrapField the member name that wraps a payload that is not an object; null refuses such a
 *     payload
 * @param defaultNode the {@code x-node} for an envelope without {@code mesh_node}; null refuses
 *     such an envelope
 * @param lang the {@code meta.lang} of the created envelopes
 */
record MeshEnvelope(@Nullable String wrapField, @Nullable String defaultNode, String lang) {
  private static final String NODE = "mesh_node";
  private static final String SCHEMA = "mesh_schema";
  private static final String TIME = "mesh_time";
  private static final String CAUSATION_ID = "mesh_causation_id";

  /**
   * The envelope writer. Its clock is never read, since time and ids always come from the event.
   */
  private static final EnvelopeWriter WRITER = new EnvelopeWriter(Clock.systemUTC());

  byte[] write(MeshMessage event) throws MeshViolation {
    MeshHeaders headers = event.headers();
    String id = hyphenated(headers.eventId());
    String cause = headers.causationId();
    boolean traceable = MeshHeaders.isEventId(cause);
    EnvelopeWriter.Draft draft =
        WRITER
            .envelope(event.subject().urn())
            .id(id)
            .traceId(cause != null && traceable ? hyphenated(cause) : id)
            .queue(event.subject().module())
            .lang(lang)
            .createdAt(headers.millis())
            .meta(NODE, headers.node());
    try {
      draft.rawData(data(event));
    } catch (IllegalArgumentException e) {
      // The payload is valid JSON, but the envelope and wrap.field each add a level to it.
      throw new MeshViolation(
          "has a payload that is nested too deeply for an envelope; use fewer levels");
    }
    if (headers.schema() != null) {
      draft.meta(SCHEMA, headers.schema());
    }
    if (!MeshTime.text(headers.millis()).equals(headers.time())) {
      draft.meta(TIME, headers.time());
    }
    if (cause != null && !traceable) {
      draft.meta(CAUSATION_ID, cause);
    }
    if (draft.hasUnpairedSurrogate()) {
      throw MeshViolation.unpairedSurrogate();
    }
    return draft.toBytes();
  }

  private byte[] data(MeshMessage event) throws MeshViolation {
    if (MeshMessage.members(event.body()) != null) {
      return event.body();
    }
    if (wrapField == null) {
      throw new MeshViolation("has a payload that is not an object, and wrap.field is not set");
    }
    String payload = new String(event.body(), StandardCharsets.UTF_8);
    return ("{\"" + wrapField + "\":" + payload + "}").getBytes(StandardCharsets.UTF_8);
  }

  /** Converts an acceptable envelope to a mesh event. */
  MeshMessage read(Envelope envelope) throws MeshViolation {
    JsonMembers body = MeshMessage.members(envelope.body());
    byte[] written = body == null ? null : body.bytes("meta");
    JsonMembers meta = written == null ? null : MeshMessage.members(written);
    if (meta == null) {
      throw new MeshViolation("has no meta object in its envelope");
    }
    MeshSubject subject = MeshSubject.ofUrn(envelope.urn());
    String id = plain(envelope.id());
    if (id == null) {
      throw new MeshViolation("has a meta.id that does not consist of 32 hexadecimal digits");
    }
    String node = meta.text(NODE) == null ? defaultNode : meta.text(NODE);
    if (node == null) {
      throw new MeshViolation(
          "has no meta.mesh_node, and node is not set in the transform's settings");
    }
    if (envelope.createdAt() < 0) {
      throw new MeshViolation("has no meta.created_at");
    }
    String trace = plain(envelope.traceId());
    String cause = trace == null || trace.equals(id) ? "" : trace;
    Map<String, String> headers =
        Map.of(
            MeshHeaders.EVENT_ID, id,
            MeshHeaders.SOURCE, subject.module(),
            MeshHeaders.NODE, node,
            MeshHeaders.TIME,
                requireNonNullElse(meta.text(TIME), MeshTime.text(envelope.createdAt())),
            MeshHeaders.CONTENT_TYPE, MeshHeaders.JSON,
            MeshHeaders.CAUSATION_ID, requireNonNullElse(meta.text(CAUSATION_ID), cause),
            MeshHeaders.SCHEMA, requireNonNullElse(meta.text(SCHEMA), ""));
    byte[] data = Arrays.copyOfRange(envelope.body(), envelope.dataStart(), envelope.dataEnd());
    return MeshMessage.of(subject, MeshHeaders.of(headers::get), unwrapped(data), Map.of());
  }

  private byte[] unwrapped(byte[] data) throws MeshViolation {
    JsonMembers members = MeshMessage.members(data);
    byte[] payload =
        members == null || wrapField == null || members.names().size() != 1
            ? null
            : members.bytes(wrapField);
    return payload == null ? data : payload;
  }

  private static String hyphenated(String hex) {
    return new UUID(Long.parseUnsignedLong(hex, 0, 16, 16), Long.parseUnsignedLong(hex, 16, 32, 16))
        .toString();
  }

  /** Returns an id as 32 lower-case hex digits, or null if it has another form. */
  private static @Nullable String plain(@Nullable String id) {
    String plain = id == null ? null : id.replace("-", "").toLowerCase(Locale.ROOT);
    return MeshHeaders.isEventId(plain) ? plain : null;
  }
}
