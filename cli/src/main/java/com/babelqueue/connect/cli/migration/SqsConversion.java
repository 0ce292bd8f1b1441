package com.babelqueue.connect.cli.migration;

/** The steps that SQS conversions share. Stateless. */
final class SqsConversion {
  /**
   * The {@code kafka.key} value that selects SQS's own message id. The value {@code id} could
   * select an id carried over from another broker.
   */
  static final String MESSAGE_ID = "header:sqs.message.id";

  static final String PROXY =
      "a proxy is set by the worker's system properties http.proxyHost and http.proxyPort";

  private static final String PROVIDER = "sqs.credentials.provider.class";
  private static final String PROVIDER_OPTIONS = "sqs\\.credentials\\.provider\\..+";

  private SqsConversion() {}

  static void queue(Conversion conversion, String old) {
    String queue = conversion.redirection.sqsQueue(old);
    conversion.setQueues(queue);
    if (conversion.source) {
      conversion.set("sqs.unwrap.sns", "false");
    } else {
      // Turns sqs.pack off, since the queue's existing consumers cannot decode packed messages.
      conversion.set("sqs.pack", "false");
    }
    conversion.note(
        "Before the switch, allow sqs:GetQueueAttributes"
            + (conversion.source ? ", sqs:ChangeMessageVisibility" : "")
            + (queue.startsWith("http") ? "" : ", sqs:GetQueueUrl")
            + " on the queue. The old connector's IAM policy may lack these permissions.");
  }

  /**
   * Copies the region, the endpoint and the credentials.
   *
   * @param providers matches the vendor's credential provider classes that use access keys or roles
   */
  static void access(Conversion conversion, String providers) {
    OldSettings old = conversion.old;
    conversion.carry("aws\\..+|sqs\\.(region|endpoint\\.url)");
    if (!old.isFlag(PROVIDER)
        && old.peek(PROVIDER).matches("|.*\\.Default(AWS)?CredentialsProvider(Chain)?")) {
      // AWS's default credentials provider chain takes no options.
      old.ignore(PROVIDER_OPTIONS);
      return;
    }
    conversion.carry(PROVIDER_OPTIONS);
    if (old.peek(PROVIDER).matches(providers)) {
      old.take(PROVIDER);
    } else {
      conversion.unsupported(
          PROVIDER,
          "credentials come from sqs.access.key.id, sqs.role.arn or the AWS SDK's default chain");
    }
  }

  /**
   * Whether a sink's queue is a FIFO queue. Asks the user if a config provider hides the queue's
   * name.
   */
  static boolean isFifo(Conversion conversion, String group) {
    String queue = conversion.queues();
    if (!queue.endsWith("}")) {
      return queue.endsWith(".fifo");
    }
    conversion.askFor(
        "sqs.message.group.id",
        "'"
            + group
            + "' for a FIFO queue, or the same flag with an empty value for a standard queue.",
        "The queue's name comes from a config provider.");
    return !conversion.old.peek("sqs.message.group.id").isEmpty();
  }
}
