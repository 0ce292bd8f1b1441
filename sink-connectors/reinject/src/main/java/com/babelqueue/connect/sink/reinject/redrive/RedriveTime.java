package com.babelqueue.connect.sink.reinject.redrive;

/** Which timestamp a redriven envelope gets. */
public enum RedriveTime {
  /** Its {@code meta.created_at} if that is recent, and otherwise the current time. */
  AUTO,
  /** Its {@code meta.created_at}, however old (KFK-10). */
  CREATED_AT,
  NOW
}
