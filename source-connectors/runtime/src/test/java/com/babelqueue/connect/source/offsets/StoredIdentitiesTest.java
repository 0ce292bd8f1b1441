package com.babelqueue.connect.source.offsets;

import static com.babelqueue.connect.source.offsets.QueueMessage.withId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.source.Delivery;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How identities are stored and read, so that a task of another release recognizes them. */
class StoredIdentitiesTest {
  @Test
  void aPrintableBrokerIdOfUpTo64CharactersIsStoredAsItIs() {
    for (String id : List.of("x".repeat(64), "a~", "1.2")) {
      assertThat(MessageIdentity.ofOwn(id)).isEqualTo(id);
      assertThat(MessageIdentity.unknownVersion(id)).isNull();
    }
    assertThat(MessageIdentity.ofOwn("x".repeat(65))).startsWith("#");
    assertThat(MessageIdentity.ofOwn("")).startsWith("#");
  }

  /** No delivery would match such a digest, so its message would be written twice. */
  @Test
  void namesTheVersionOfADigestFromALaterRelease() {
    assertThat(MessageIdentity.unknownVersion("~3.abc")).isEqualTo("3");
    assertThat(MessageIdentity.unknownVersion("#3.abc")).isEqualTo("3");
  }

  @Test
  void inAnOffsetOfVersion1OnlyASendersDigestHasAnId() {
    StoredOffset offset = new StoredOffset(1, 1, Instant.EPOCH, List.of("#2.abc", "~2.abc"));

    assertThat(offset.hasId(0)).isTrue();
    assertThat(offset.hasId(1)).isFalse();
  }

  @Test
  void aDigestThatFailsDoesNotChangeTheNextOne() {
    Object unprintable =
        new Object() {
          @Override
          public String toString() {
            throw new IllegalStateException("unprintable");
          }
        };
    List<NativeHeader> headers = List.of(new NativeHeader("h", unprintable));
    Delivery failing = withId("b").and("and header", into -> into.metadata(headers)).delivery();
    String before = MessageIdentity.of(withId("a").delivery());

    assertThatThrownBy(() -> MessageIdentity.of(failing)).hasMessage("unprintable");

    assertThat(MessageIdentity.of(withId("a").delivery())).isEqualTo(before);
  }
}
