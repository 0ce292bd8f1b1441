package com.babelqueue.connect.broker.rules.dialect;

import com.babelqueue.connect.broker.message.MetadataHeaders;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.dialect.SqsDialect;
import com.babelqueue.connect.broker.rules.Finding;
import java.util.List;

/** The rules that concern only SQS. */
final class SqsRules implements DialectRules {
  @Override
  public List<Finding> whyNoMetadata(ConnectorSettings source, String header) {
    if (!SqsDialect.SNS_HEADERS.contains(header) || !source.is(SqsDialect.UNWRAP_KEY, "false")) {
      return List.of();
    }
    return List.of(
        Finding.warning(
            SqsDialect.UNWRAP_KEY,
            "only an unwrapped notification has",
            MetadataHeaders.ROUTE.contains(header)
                ? "set sqs.unwrap.sns=true"
                : "set sqs.unwrap.sns=true and headers.metadata=true"));
  }
}
