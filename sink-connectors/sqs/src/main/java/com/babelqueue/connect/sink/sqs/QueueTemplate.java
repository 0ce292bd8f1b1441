package com.babelqueue.connect.sink.sqs;

import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.broker.sqs.SqsQueue;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.settings.TemplateVariables;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * Validates the sink's queue template: its variables must be known, and it must render as a name,
 * URL or ARN. Errors never repeat the value, since a URL may hold a password. Stateless.
 */
final class QueueTemplate {
  /** A sample value for variables, which is valid in every part of a queue reference. */
  static final String SAMPLE = "1";

  private static final String FORM = new NameTemplate.Validator(TemplateVariables.ALL).toString();

  static final ConfigDef.Validator VALIDATOR =
      ValueCheck.ofText("the name, URL or ARN of a queue: " + FORM, QueueTemplate::check);

  private QueueTemplate() {}

  private static void check(String setting, String text) {
    NameTemplate template;
    try {
      template = NameTemplate.parse(setting, text, TemplateVariables.ALL);
    } catch (ConfigException e) {
      throw new ConfigException(setting + ": must be " + FORM);
    }
    if (template.render(name -> name.equals(SinkConfig.VARIABLE_URN) ? null : SAMPLE) == null) {
      throw new ConfigException(
          setting
              + ": a URN has colons, which a queue name cannot contain; use ${meta.queue}, or ${topic} with the"
              + " transform RouteByUrn");
    }
    SqsQueue.parse(setting, template.render(SAMPLE));
  }
}
