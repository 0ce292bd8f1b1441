package com.babelqueue.connect.sink.sqs;

import com.babelqueue.connect.contract.SinkPluginContract;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;

/** Jar, example and secrets of the SQS sink. */
class SqsSinkPluginIT extends SinkPluginContract {
  SqsSinkPluginIT() {
    super(
        16,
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
}
