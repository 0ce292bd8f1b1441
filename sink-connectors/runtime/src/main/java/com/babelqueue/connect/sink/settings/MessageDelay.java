package com.babelqueue.connect.sink.settings;

import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.message.HeaderRenames;
import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.envelope.AsciiWhitespace;
import com.babelqueue.connect.envelope.HeaderText;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Defines {@code message.delay.ms}, and parses delays from that setting and the header bq-delay.
 * Stateless.
 */
public final class MessageDelay {
  /** The result of {@link #millis} for an invalid delay (DLY-2). */
  public static final long UNREADABLE = -1;

  private static final String FORM = "a number of milliseconds, 0 or more, or a template";

  public static final Setting<String> SETTING =
      Setting.text("message.delay.ms", null, ValueCheck.ofText(FORM, MessageDelay::check))
          .low(
              "Message delay",
              "How long in ms the broker delays each message after the send, such as 30000 or ${header.wait}; 0 or empty means no delay."
                  + " If this is unset or a template variable has no value, the header bq-delay applies."
                  + " See docs/messages.md.");

  /** The most digits that always fit a long. */
  private static final int MAX_DIGITS = 18;

  private MessageDelay() {}

  /** Returns the setting's template, or null if it is not set. */
  public static @Nullable NameTemplate template(AbstractConfig config) {
    return TemplateVariables.in(config, SETTING.key());
  }

  /** Returns the setting's constant delay in ms; 0 if it is unset or has variables. */
  public static long fixed(AbstractConfig config) {
    return Math.max(0, millis(config.getString(SETTING.key())));
  }

  /** Whether the setting may delay a message, so that the destination must support delays. */
  public static boolean isRequested(AbstractConfig config) {
    NameTemplate template = template(config);
    return template != null && (!template.isFixed() || fixed(config) > 0);
  }

  /**
   * Reports settings that try to delay messages with one of a broker's own headers, which would
   * have no effect. The sink sends none: RabbitMQ's delayed exchange, for one, would store a
   * message and also return it as unroutable.
   */
  public static void refuseHeaders(
      AbstractConfig config, ConfigErrors problems, String... headers) {
    HeaderRenames renames = new HeaderRenames(config);
    for (String header : headers) {
      String problem =
          "the header "
              + header
              + " would not delay the message; remove the entry, and set "
              + SETTING.key();
      if (HeaderTemplate.allOf(config).stream()
          .anyMatch(entry -> entry.name().equals(header) && !entry.text().isEmpty())) {
        problems.add(HeaderTemplate.SETTING.key(), problem);
      }
      if (renames.originsOf(header).stream().anyMatch(renames::names)) {
        problems.add(HeaderRenames.SETTING.key(), problem);
      }
    }
  }

  /** Parses a header or rendered template as a delay in ms; 0 for none (DLY-1). */
  public static long millis(@Nullable Object value) {
    String given = value == null ? "" : HeaderText.of(value);
    if (given == null) {
      return UNREADABLE;
    }
    String text = AsciiWhitespace.trim(given);
    if (text.length() > MAX_DIGITS) {
      return UNREADABLE;
    }
    if (text.isEmpty()) {
      return 0;
    }
    String digits = text.startsWith("-") ? text.substring(1) : text;
    if (digits.isEmpty() || !digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
      return UNREADABLE;
    }
    return Math.max(0, Long.parseLong(text));
  }

  private static void check(String key, String text) {
    // Render each variable as a digit, so that a template with a unit, such as ${header.wait}s, is
    // refused.
    if (text.startsWith("-")
        || millis(NameTemplate.parse(key, text, TemplateVariables.ALL).render("1")) == UNREADABLE) {
      throw new ConfigException(key, text, "must be " + FORM);
    }
  }
}
