package com.babelqueue.connect.broker.message;

import com.babelqueue.connect.config.EnumSetting;

/** The native kind of a body, on brokers that have typed bodies. */
public enum BodyKind {
  /** A JMS TextMessage or an AMQP string value, as UTF-8. */
  TEXT,
  /** A JMS BytesMessage or an AMQP data section. */
  BYTES,
  /** No body, or AMQP's null; not the same as an empty one. */
  NULL,
  /** A JMS MapMessage or an AMQP map value, as JSON. */
  MAP,
  /** An AMQP list value, as JSON. */
  LIST,
  /** A JMS StreamMessage or AMQP sequence sections, as JSON. */
  SEQUENCE,
  /** Any other AMQP value: binary unchanged, other types as text. */
  VALUE,
  /** A JMS ObjectMessage, never deserialized. */
  OBJECT,
  /** Body sections in AMQP 1.0's own encoding, since they could not be decoded. */
  AMQP;

  private final String text = EnumSetting.text(this);

  /** Returns the spelling in headers and settings. */
  @Override
  public String toString() {
    return text;
  }
}
