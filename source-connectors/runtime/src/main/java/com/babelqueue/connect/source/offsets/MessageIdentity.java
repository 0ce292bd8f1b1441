package com.babelqueue.connect.source.offsets;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.source.Delivery;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Computes the identity under which source offsets list a message. That is the broker's unique id
 * if there is one. Otherwise it is a digest of the content, which several messages may share.
 * Stateless.
 *
 * <p>A digest begins with {@code #} if it includes {@link Delivery#identity}, else with {@code ~}.
 * From version 2 on, the version number and a dot follow that character. Version 1 left out headers
 * and properties.
 */
public final class MessageIdentity {
  /** The longest identity. Identities must be short, since an offset can list thousands of them. */
  static final int MAX_LENGTH = 64;

  private static final char CONTENT = '~';
  private static final char DIGESTED = '#';

  private static final String VERSION = "2";

  /** The digest length, enough that nobody can construct two messages with the same digest. */
  private static final int DIGEST_BYTES = 16;

  private static final Base64.Encoder TEXT = Base64.getUrlEncoder().withoutPadding();

  /**
   * One SHA-256 instance for each thread, since creating an instance takes longer than hashing a
   * typical message.
   */
  private static final ThreadLocal<MessageDigest> SHA_256 =
      ThreadLocal.withInitial(MessageIdentity::sha256);

  private MessageIdentity() {}

  /**
   * Returns the delivery's identity: printable, without spaces, and at most {@link #MAX_LENGTH}
   * characters long.
   */
  public static String of(Delivery delivery) {
    if (hasNumber(delivery)) {
      return ofVersion1(delivery);
    }
    MessageDigest digest = newDigest();
    MessageContent.addTo(digest, delivery);
    return (delivery.identity() == null ? CONTENT : DIGESTED) + VERSION + "." + text(digest);
  }

  /** Returns the delivery's identity in version 1, which stored offsets may still have. */
  static String ofVersion1(Delivery delivery) {
    String own = delivery.identity();
    if (own == null) {
      String id = delivery.messageId();
      return CONTENT + digest(id == null ? new byte[0] : id.getBytes(UTF_8), delivery.body());
    }
    return ofOwn(own);
  }

  /**
   * Returns the form in which offsets list a {@link Delivery#identity}: unchanged if short and
   * printable, otherwise a digest.
   */
  static String ofOwn(String own) {
    return isPlain(own) ? own : DIGESTED + digest(own.getBytes(UTF_8));
  }

  /** Whether the message has a unique broker id. */
  static boolean hasNumber(Delivery delivery) {
    return delivery.identity() != null && !delivery.isIdentityFromSender();
  }

  /** Whether the identity comes from the broker, so that no other message can have it. */
  static boolean isNumber(String identity) {
    return !isOfContent(identity) && !isOfSender(identity);
  }

  /**
   * Whether the identity is a content digest of a message whose sender chose both an id and a
   * timestamp.
   */
  static boolean isOfSender(String identity) {
    return identity.startsWith(DIGESTED + VERSION + ".");
  }

  /**
   * Whether the identity is the content digest of a message without a {@link Delivery#identity}.
   */
  static boolean isOfContent(String identity) {
    return identity.charAt(0) == CONTENT;
  }

  /** Whether the identity is a digest of body and message id alone, as only version 1 has it. */
  static boolean isOfContentInVersion1(String identity) {
    return isOfContent(identity) && identity.indexOf('.') < 0;
  }

  /**
   * Returns the identity's digest version if this release cannot compute that version; otherwise
   * null.
   */
  static @Nullable String unknownVersion(String identity) {
    int dot = identity.indexOf('.');
    if (dot < 0 || (identity.charAt(0) != CONTENT && identity.charAt(0) != DIGESTED)) {
      return null;
    }
    String version = identity.substring(1, dot);
    return version.equals(VERSION) ? null : version;
  }

  private static boolean isPlain(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) <= ' ' || text.charAt(i) > '~') {
        return false;
      }
    }
    return !text.isEmpty()
        && text.length() <= MAX_LENGTH
        && text.charAt(0) != CONTENT
        && text.charAt(0) != DIGESTED;
  }

  private static String digest(byte[]... parts) {
    MessageDigest digest = newDigest();
    ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
    for (byte[] part : parts) {
      // The length prefix separates one part from the next.
      digest.update(length.putInt(0, part.length).array());
      digest.update(part);
    }
    return text(digest);
  }

  private static MessageDigest newDigest() {
    MessageDigest digest = SHA_256.get();
    // An earlier call that failed may have left input in the digest.
    digest.reset();
    return digest;
  }

  private static String text(MessageDigest digest) {
    return TEXT.encodeToString(Arrays.copyOf(digest.digest(), DIGEST_BYTES));
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("internal error: this JVM has no SHA-256", e);
    }
  }
}
