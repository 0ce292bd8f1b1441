package com.babelqueue.connect.contract;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Marks a promise that is tried a second time: on streams, topics, sessions, FIFO queues, another
 * product, or in a worker after a test without one. These take long, so they run with {@code
 * -Dvariants} only, as in CI.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@EnabledIfSystemProperty(named = "variants", matches = "true", disabledReason = "needs -Dvariants")
public @interface Variant {
  /**
   * Whether a contract with this mark always runs in full. Its short form still kills a worker and
   * cuts connections, but leaves the longest tests to {@code -Dvariants.all}.
   */
  boolean inFull() default false;
}
