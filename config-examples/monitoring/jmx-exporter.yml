# For Prometheus' JMX exporter, as an agent of the Connect worker:
#   KAFKA_OPTS="-javaagent:jmx_prometheus_javaagent.jar=9404:jmx-exporter.yml"
# What each figure means is in docs/reference/metrics.md. The first rule that matches an attribute counts.
lowercaseOutputName: true
includeObjectNames:
  - "babelqueue.connect:type=source-task,*"
  - "babelqueue.connect:type=sink-task,*"
  - "babelqueue.connect:type=reinject-task,*"
  - "kafka.connect:type=connect-worker-metrics,*"
  - "kafka.connect:type=task-error-metrics,*"
  - "kafka.consumer:type=consumer-fetch-manager-metrics,*"
rules:
  # Texts become labels of a series that is always 1.
  - pattern: "babelqueue.connect<type=(source|sink)-task, connector=(.+), task=(\\d+)><>intake: (.+)"
    attrNameSnakeCase: true
    name: babelqueue_intake
    help: Whether a task takes messages in, and if not, why
    type: GAUGE
    value: 1
    labels: {direction: "$1", connector: "$2", task: "$3", state: "$4"}
  - pattern: "babelqueue.connect<type=(source|sink|reinject)-task, connector=(.+), task=(\\d+)><>stall: (.+)"
    attrNameSnakeCase: true
    name: babelqueue_stall
    help: Why a task's messages do not move, or none
    type: GAUGE
    value: 1
    labels: {direction: "$1", connector: "$2", task: "$3", cause: "$4"}
  - pattern: "babelqueue.connect<type=(source|sink)-task, connector=(.+), task=(\\d+)><>silent_topic: (.+)"
    attrNameSnakeCase: true
    name: babelqueue_silent_topic
    help: The topic that has acknowledged nothing for 90 s
    type: GAUGE
    value: 1
    labels: {direction: "$1", connector: "$2", task: "$3", topic: "$4"}
  - pattern: "babelqueue.connect<type=(source|sink)-task, connector=(.+), task=(\\d+)><>(connected|in_flight_messages|in_flight_bytes|max_in_flight_messages|max_in_flight_bytes|messages_in_doubt|seconds_since_last_receive|oldest_in_flight_seconds|waiting_messages|buffered_records|highest_delivery_count|unreadable_queues|latest_message_age_seconds):"
    attrNameSnakeCase: true
    name: babelqueue_$4
    type: GAUGE
    labels: {direction: "$1", connector: "$2", task: "$3"}
  - pattern: "babelqueue.connect<type=source-task, connector=(.+), task=(\\d+), key=(.+)><>QueueDepth:"
    name: babelqueue_queue_depth
    type: GAUGE
    labels: {direction: source, connector: "$1", task: "$2", queue: "$3"}
  - pattern: "babelqueue.connect<type=source-task, connector=(.+), task=(\\d+), key=(.+)><>OtherConsumers:"
    name: babelqueue_other_consumers
    type: GAUGE
    labels: {direction: source, connector: "$1", task: "$2", queue: "$3"}
  # Counts by queue.
  - pattern: "babelqueue.connect<type=source-task, connector=(.+), task=(\\d+), key=(.+)><>queue_(\\w+):"
    attrNameSnakeCase: true
    name: babelqueue_queue_$4_total
    type: COUNTER
    labels: {direction: source, connector: "$1", task: "$2", queue: "$3"}
  # Counts by topic.
  - pattern: "babelqueue.connect<type=(source|sink)-task, connector=(.+), task=(\\d+), key=(.+)><>(\\w+):"
    attrNameSnakeCase: true
    name: babelqueue_$5_by_topic_total
    type: COUNTER
    labels: {direction: "$1", connector: "$2", task: "$3", topic: "$4"}
  - pattern: "babelqueue.connect<type=(source|sink)-task, connector=(.+), task=(\\d+)><>(\\w+):"
    attrNameSnakeCase: true
    name: babelqueue_$4_total
    type: COUNTER
    labels: {direction: "$1", connector: "$2", task: "$3"}
  - pattern: "babelqueue.connect<type=reinject-task, connector=(.+), task=(\\d+)><>DeletedUnread:"
    name: babelqueue_deleted_unread_total
    type: COUNTER
    labels: {direction: reinject, connector: "$1", task: "$2"}
  # What Connect itself knows of its tasks, and how far sinks are behind.
  - pattern: "kafka.connect<type=connect-worker-metrics, connector=(.+)><>connector-(running|paused|failed|unassigned)-task-count:"
    name: kafka_connect_tasks
    type: GAUGE
    labels: {connector: "$1", state: "$2"}
  - pattern: "kafka.consumer<type=consumer-fetch-manager-metrics, client-id=connector-consumer-(.+)-(\\d+)><>records-lag-max:"
    name: kafka_connect_sink_lag_max
    type: GAUGE
    labels: {connector: "$1", task: "$2"}
  # Unlike the maximum above, this keeps its value while the sink does not fetch.
  - pattern: "kafka.consumer<type=consumer-fetch-manager-metrics, client-id=connector-consumer-(.+)-(\\d+), topic=(.+), partition=(\\d+)><>records-lag:"
    name: kafka_connect_sink_lag
    type: GAUGE
    labels: {connector: "$1", task: "$2", topic: "$3", partition: "$4"}
  # Records that failed in a converter or transform never reach a task.
  - pattern: "kafka.connect<type=task-error-metrics, connector=(.+), task=(\\d+)><>total-record-errors:"
    name: kafka_connect_record_errors_total
    type: COUNTER
    labels: {connector: "$1", task: "$2"}
