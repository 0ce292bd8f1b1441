# Alerts for Prometheus; alerts.test.yml tries them with promtool. What to do is in docs/monitoring.md.
groups:
  - name: babelqueue
    rules:
      # Nobody has to do anything on the connector's side: it goes on by itself when the broker is back.
      - alert: BabelQueueBrokerAway
        expr: |
          max by (direction, connector) (babelqueue_intake{state="broker away"}) == 1
            unless on (connector) kafka_connect_tasks{state="paused"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.connector }} cannot reach its broker"
          description: "Nothing is lost: messages wait where they are. The worker's log has the reason, and so has LastFailure over JMX."
      - alert: BabelQueueTopicSilent
        expr: |
          max by (connector, topic) (babelqueue_silent_topic) == 1
            unless on (connector) kafka_connect_tasks{state="paused"} > 0
        labels: {severity: critical}
        annotations:
          summary: "Topic {{ $labels.topic }} takes nothing from {{ $labels.connector }}"
          description: "It may be missing, the worker may lack the right to write it, or Kafka is away."
      - alert: BabelQueueTaskFailed
        expr: max by (connector) (kafka_connect_tasks{state="failed"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A task of {{ $labels.connector }} has failed and does not go on by itself"
          description: "GET /connectors/{{ $labels.connector }}/status names the setting to change; then restart the task."
      # Each stall without an alert of its own. As for status, a held message is none while others flow,
      # and neither is a task that stands by while another reads its queue.
      - alert: BabelQueueStalled
        expr: |
          max by (direction, connector, cause) (
            babelqueue_stall{cause!~"none|failed|no connection|awaits kafka|unreadable queue|held|not receiving"}
            or babelqueue_stall{cause="held"} unless on (connector) rate(babelqueue_acknowledged_total[2m]) > 0
            or babelqueue_stall{cause="not receiving"} unless on (connector, task) (
              babelqueue_queue_depth and on (connector, queue) (
                babelqueue_queue_depth and on (connector, task) babelqueue_stall{cause="none"})))
            unless on (connector) kafka_connect_tasks{state="paused"} > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.connector }} is stalled: {{ $labels.cause }}"
          description: "status and the worker's log have the details."
      # While the broker or the topic is away the alerts above have said so. Under a rate limit a healthy sink's records get old.
      - alert: BabelQueueMessagesStuck
        expr: |
          max by (direction, connector) (babelqueue_oldest_in_flight_seconds
              unless on (connector, task) babelqueue_stall{direction="sink",cause="none"}) > 600
            unless on (connector) max by (connector) (babelqueue_intake{state=~"broker away|failed"}) == 1
            unless on (connector) kafka_connect_tasks{state="paused"} > 0
            unless on (connector) max by (connector) (babelqueue_silent_topic) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.connector }} has had a message for more than ten minutes"
          description: "See the task's intake for what it waits for."
      # The counters overlap. A series that begins above 0 has no increase, hence the alert's second line.
      - record: babelqueue:dead_letters:total
        expr: max by (connector, task) ({__name__=~"babelqueue_(dead_lettered|dead_lettered_by_topic|faults|rejected_errors)_total|kafka_connect_record_errors_total"})
      - alert: BabelQueueDeadLetters
        expr: |
          sum by (connector) (increase(babelqueue:dead_letters:total[15m]) > 0
            or (babelqueue:dead_letters:total > 0 unless babelqueue:dead_letters:total offset 15m))
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.connector }} wrote dead letters"
          description: "Their headers say why. docs/dead-letters.md tells how to bring them back."
      # A task counts such a loss right after its start, so its series often begins above 0.
      - alert: BabelQueueDeletedUnread
        expr: |
          sum by (direction, connector) (increase(babelqueue_deleted_unread_total[1h]) > 0
            or (babelqueue_deleted_unread_total > 0 unless babelqueue_deleted_unread_total offset 1h))
        labels: {severity: critical}
        annotations:
          summary: "Messages were deleted before {{ $labels.connector }} read them"
          description: "They are lost. The worker's log has the details. Raise the retention of the topic or queue."
      # last_over_time keeps one missed scrape or lookup from starting the ten minutes again.
      # What an idle, healthy task leaves is no backlog: Service Bus counts deferred messages.
      - alert: BabelQueueSourceBehind
        expr: |
          max by (connector, queue) (last_over_time(babelqueue_queue_depth[2m])
              unless on (connector, task) (babelqueue_stall{cause="none"} and on (connector, task) babelqueue_seconds_since_last_receive > 300))
            >= max by (connector, queue) (last_over_time(babelqueue_queue_depth[2m] offset 5m)) > 0
            unless on (connector) kafka_connect_tasks{state="paused"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The backlog of {{ $labels.queue }} does not shrink"
          description: "Run status for {{ $labels.connector }}. If it flows, see docs/operations.md for how to scale it."
      - alert: BabelQueueQueueUnreadable
        expr: |
          max by (connector) (babelqueue_unreadable_queues) > 0
            unless on (connector) kafka_connect_tasks{state="paused"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.connector }} cannot read one of its queues"
          description: "The others flow. status names the queue and the cause."
      # A task that was on a worker at its last scrape, and that no worker has now.
      - alert: BabelQueueWorkerGone
        expr: |
          count by (connector) (
            max_over_time(timestamp(babelqueue_connected)[30m:15s])
              >= on (job, instance) group_left () max by (job, instance) (max_over_time(timestamp(jmx_scrape_error)[30m:15s]))
            unless on (connector, task) babelqueue_connected)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "A task of {{ $labels.connector }} runs on no worker"
          description: "Start its worker. Connect moves the task only after scheduled.rebalance.max.delay.ms."
