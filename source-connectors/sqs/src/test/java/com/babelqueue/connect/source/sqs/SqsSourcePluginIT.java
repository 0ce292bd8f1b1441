package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.contract.SourcePluginContract;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.util.Map;

/** Jar, example and secrets of the SQS source. */
class SqsSourcePluginIT extends SourcePluginContract {
  SqsSourcePluginIT() {
    super(
        21,
        "software/amazon/awssdk/babelqueue/services/sts/StsClient.class",
        "software/amazon/awssdk/babelqueue/http/apache5/Apache5HttpClient.class",
        "org/apache/hc/babelqueue/client5/http/classic/HttpClient.class",
        "software/amazon/awssdk/babelqueue/regions/internal/region/endpoints.json",
        "META-INF/software.amazon.awssdk/sqs/version.properties",
        "org/publicsuffix/list/effective_tld_names.dat");
  }

  @Override
  protected TestBroker startBroker() {
    return SqsTestBroker.start();
  }

  @Override
  protected Map<String, String> shortLocks() {
    return Map.of("sqs.visibility.timeout.seconds", "5");
  }
}
