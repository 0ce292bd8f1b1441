package com.babelqueue.connect.source.servicebus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Idle queues keep next to nothing from the others, and each is read (SOURCE-3). */
class LinkCreditTest {
  private static final int MOST = 256;
  private static final int SLOTS = 500;

  private final LinkCredit credit = new LinkCredit(MOST);
  private long now;

  @Test
  void oneLinkIsNeverAskedForMoreThanThereIsRoomFor() {
    List<FakeLink> one = links(1);

    for (int i = 0; i < 10; i++) {
      credit.deal(one, 7, () -> 0, now);
      assertThat(one.get(0).outstanding).isBetween(1, 7);
      bring(one.get(0), 1);
    }
    credit.deal(one, SLOTS, () -> 0, now);

    assertThat(one.get(0).outstanding).isEqualTo(MOST);
  }

  @Test
  void aFirstMessageMayComeWhileSlotsAreDealt() {
    List<FakeLink> one = links(1);
    credit.deal(one, SLOTS, () -> 0, now);

    credit.deal(
        one,
        SLOTS,
        () -> {
          bring(one.get(0), 1);
          return 1;
        },
        now);

    assertThat(one.get(0).outstanding).isEqualTo(MOST);
  }

  @Test
  void everyLinkIsAskedForOneMessageHoweverManyThereAre() {
    List<FakeLink> many = links(3 * SLOTS);

    credit.deal(many, SLOTS, () -> 0, now);

    assertThat(many).allSatisfy(link -> assertThat(link.outstanding).isEqualTo(1));
  }

  @Test
  void oneBusyLinkAmongManyGetsAsMuchAsAlone() {
    List<FakeLink> many = links(2 * SLOTS);
    credit.deal(many, SLOTS, () -> 0, now);
    bring(many.get(3), 1);

    credit.deal(many, SLOTS, () -> 0, now);

    assertThat(many.get(3).outstanding).isEqualTo(MOST);
  }

  @Test
  void whatIdleLinksKeepIsTakenBackWhenOthersNeedIt() {
    List<FakeLink> three = links(3);
    credit.deal(three, SLOTS, () -> 0, now);
    bring(three.get(0), 1);
    bring(three.get(1), 1);
    credit.deal(three, SLOTS, () -> 0, now);
    assertThat(three.get(0).outstanding).isGreaterThan(200);

    now += 2_000_000_000L;
    bring(three.get(2), 1);
    for (int i = 0; i < 5; i++) {
      credit.deal(three, SLOTS, () -> 0, now);
    }

    assertThat(three.get(2).outstanding).isGreaterThan(200);
    assertThat(three.stream().mapToInt(link -> link.outstanding).sum()).isLessThanOrEqualTo(SLOTS);
  }

  @Test
  void whatMayBeOnItsWayIsNotTakenBack() {
    List<FakeLink> two = links(2);
    credit.deal(two, 40, () -> 0, now);
    bring(two.get(0), two.get(0).outstanding);
    int asked = two.get(1).outstanding;
    assertThat(asked).isGreaterThan(1);

    credit.deal(two, asked, () -> 0, now);
    assertThat(two.get(1).outstanding).isEqualTo(asked);

    now += 2_000_000_000L;
    bring(two.get(0), 0);
    credit.deal(two, asked, () -> 0, now);
    assertThat(two.get(1).outstanding).isZero();
  }

  @Test
  void betweenTwoRoundsOnlyBusyLinksAreLookedAtAndTheBoundHolds() {
    List<FakeLink> many = links(20);
    credit.deal(many, 200, () -> 0, now);
    bring(many.get(3), 1);
    credit.deal(many, 200, () -> 0, now);
    bring(many.get(3), 100);
    many.get(4).looks = 0;

    assertThat(credit.dealToBusy(200, () -> 0, now)).isTrue();

    assertThat(many.get(4).looks).isZero();
    assertThat(many.stream().mapToInt(link -> link.outstanding).sum()).isEqualTo(200);
    assertThat(credit.dealToBusy(200, () -> 0, now + LinkCredit.ROUND.toNanos())).isFalse();
    many.get(3).ended = true;
    assertThat(credit.dealToBusy(200, () -> 0, now)).as("with a link that has ended").isFalse();
  }

  @Test
  void aLinkOfLargeMessagesIsAskedForFewBesideOneOfSmallOnes() {
    List<FakeLink> two = links(2);
    two.forEach(link -> bring(link, 0));
    two.get(1).fitting = 6;

    credit.deal(two, 100, () -> 0, now);

    assertThat(two).extracting(link -> link.outstanding).containsExactly(50, 3);
  }

  private static List<FakeLink> links(int count) {
    return IntStream.range(0, count).mapToObj(i -> new FakeLink()).toList();
  }

  private void bring(FakeLink link, int messages) {
    link.outstanding -= messages;
    link.broughtAt = now;
    link.used = true;
  }

  private static final class FakeLink implements LinkCredit.Link {
    private int outstanding;
    private long broughtAt;
    private boolean used;
    private long askedAt;
    private int looks;
    private int fitting = Integer.MAX_VALUE;
    private boolean ended;

    @Override
    public boolean isReady() {
      return !ended;
    }

    @Override
    public int fitting(int parts) {
      return fitting / parts;
    }

    @Override
    public int outstanding() {
      looks++;
      return outstanding;
    }

    @Override
    public boolean hasBrought(long since) {
      return used && broughtAt - since >= 0;
    }

    @Override
    public boolean isWaitedFor() {
      return false;
    }

    @Override
    public boolean wasAsked(long since) {
      return askedAt - since >= 0;
    }

    @Override
    public void ask(int count, long now) {
      outstanding += count;
      askedAt = now;
    }

    @Override
    public void takeBack() {
      outstanding = 0;
    }
  }
}
