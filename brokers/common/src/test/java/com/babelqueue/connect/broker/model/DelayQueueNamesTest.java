package com.babelqueue.connect.broker.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DelayQueueNamesTest {

  @ParameterizedTest
  @CsvSource({
    "jobs.5s,      jobs,      true,  true",
    "jobs.later,   jobs,      false, true",
    "retry-jobs,   jobs,      false, true",
    "jobs.high,    jobs,      false, false",
    "bills,        bills.old, true,  false",
    "mail.failed,  failed,    true,  false",
    "bills.retry,  failed,    true,  false",
    "waiters.eu,   waiters,   false, false",
    "jobs,         jobs,      true,  false",
    "jobs.later,   '',        true,  false"
  })
  void aDelayQueueIsNamedAfterItsTarget(String queue, String target, boolean ttl, boolean delays) {
    assertThat(DelayQueueNames.delays(queue, target, ttl)).isEqualTo(delays);
  }
}
