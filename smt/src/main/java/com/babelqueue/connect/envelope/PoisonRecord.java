package com.babelqueue.connect.envelope;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.envelope.JsonOutline.Member;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the dead letter that an SDK makes of a body that is no envelope (POI-4): an object with a
 * {@code dead_letter} block added, or any other body as the member {@code raw}. Stateless.
 */
public final class PoisonRecord {
  private PoisonRecord() {}

  /** The body that the SDK received; null if this is no such dead letter. */
  public static byte @Nullable [] original(Envelope letter) {
    if (letter.isAcceptable()
        || !DeadLetter.Reason.POISON.text().equals(letter.deadLetterReason())) {
      return null;
    }
    byte[] body = letter.body();
    List<Member> members = JsonOutline.of(body, EnvelopeScanner.DEFAULT_MAX_DEPTH).root();
    Map<String, String> texts = new HashMap<>();
    for (Member member : members) {
      if (member.type() == JsonType.STRING) {
        texts.put(
            member.name(), JsonText.decode(body, member.valueStart() + 1, member.valueEnd() - 1));
      }
    }
    String raw = texts.get("raw");
    if (raw != null && members.size() == 2) {
      return raw.getBytes(UTF_8);
    }
    if (raw != null && members.size() == 3 && "base64".equals(texts.get("raw_encoding"))) {
      try {
        return Base64.getDecoder().decode(raw);
      } catch (IllegalArgumentException e) {
        // No SDK wrote these members, so they are the object's own.
      }
    }
    Member last = members.get(members.size() - 1);
    if (!last.name().equals("dead_letter") || body[last.keyStart() - 1] != ',') {
      return letter.edit().removeDeadLetter().toBytes();
    }
    // An edit would also take the white space before the closing brace.
    byte[] original = Arrays.copyOf(body, last.keyStart());
    original[original.length - 1] = '}';
    return original;
  }
}
