# promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - name: a broker that is away for three minutes is one alert, which clears itself
    interval: 15s
    input_series:
      - series: 'babelqueue_intake{direction="source",connector="orders",task="0",state="receiving"}'
        values: '1x4 _x12 1x20'
      - series: 'babelqueue_intake{direction="source",connector="orders",task="0",state="broker away"}'
        values: '_x4 1x12 stale'
      - series: 'babelqueue_oldest_in_flight_seconds{direction="source",connector="orders",task="0"}'
        values: '0x4 0+15x12 0x20'
    alert_rule_test:
      - {eval_time: 1m30s, alertname: BabelQueueBrokerAway}
      - eval_time: 3m
        alertname: BabelQueueBrokerAway
        exp_alerts:
          - exp_labels: {severity: critical, direction: source, connector: orders}
            exp_annotations:
              summary: orders cannot reach its broker
              description: "Nothing is lost: messages wait where they are. The worker's log has the reason, and so has LastFailure over JMX."
      - {eval_time: 3m, alertname: BabelQueueMessagesStuck}
      - {eval_time: 5m, alertname: BabelQueueBrokerAway}
  - name: a missing topic is named
    interval: 15s
    input_series:
      - series: 'babelqueue_silent_topic{direction="source",connector="orders",task="0",topic="shop.orders"}'
        values: '_x4 1x60'
      - series: 'babelqueue_oldest_in_flight_seconds{direction="source",connector="orders",task="0"}'
        values: '0+15x400'
    alert_rule_test:
      - eval_time: 2m
        alertname: BabelQueueTopicSilent
        exp_alerts:
          - exp_labels: {severity: critical, connector: orders, topic: shop.orders}
            exp_annotations:
              summary: Topic shop.orders takes nothing from orders
              description: It may be missing, the worker may lack the right to write it, or Kafka is away.
  - name: a failed task and messages that wait for nothing known
    interval: 1m
    input_series:
      - series: 'kafka_connect_tasks{connector="orders",state="failed"}'
        values: '0x2 1x30'
      - series: 'babelqueue_oldest_in_flight_seconds{direction="sink",connector="mails",task="0"}'
        values: '0+60x60'
      - series: 'babelqueue_faults_total{direction="sink",connector="mails",task="0"}'
        values: '0x5 3x60'
    alert_rule_test:
      - eval_time: 5m
        alertname: BabelQueueTaskFailed
        exp_alerts:
          - exp_labels: {severity: critical, connector: orders}
            exp_annotations:
              summary: A task of orders has failed and does not go on by itself
              description: GET /connectors/orders/status names the setting to change; then restart the task.
      - {eval_time: 10m, alertname: BabelQueueMessagesStuck}
      - eval_time: 20m
        alertname: BabelQueueMessagesStuck
        exp_alerts:
          - exp_labels: {severity: warning, direction: sink, connector: mails}
            exp_annotations:
              summary: mails has had a message for more than ten minutes
              description: See the task's intake for what it waits for.
      - eval_time: 7m
        alertname: BabelQueueDeadLetters
        exp_alerts:
          - exp_labels: {severity: warning, connector: mails}
            exp_annotations:
              summary: mails wrote dead letters
              description: Their headers say why. docs/dead-letters.md tells how to bring them back.
      - {eval_time: 40m, alertname: BabelQueueDeadLetters}
  - name: messages that a source rejects are dead letters, unless a filter dropped them
    interval: 15s
    input_series:
      - {series: 'babelqueue_rejected_total{direction="source",connector="c",task="0"}', values: '0x4 3x20'}
      - {series: 'babelqueue_rejected_errors_total{direction="source",connector="c",task="0"}', values: '0x4 3x20'}
      - {series: 'babelqueue_rejected_total{direction="source",connector="filter",task="0"}', values: '0+5x24'}
      - {series: 'babelqueue_rejected_errors_total{direction="source",connector="filter",task="0"}', values: '0x24'}
      - {series: 'babelqueue_dead_lettered_total{direction="source",connector="c",task="0"}', values: '0x24'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 3m
        exp_samples: [{labels: '{alertname="BabelQueueDeadLetters"}', value: 1}]
  # One case for each value of the metric Stall, named after it. The fault begins at 0 s. StatusIT holds
  # real tasks and status against these.
  - name: none
    interval: 15s
    input_series:
      - {series: 'babelqueue_stall{direction="sink",connector="c",task="0",cause="none"}', values: '1x120'}
      - {series: 'babelqueue_intake{direction="sink",connector="c",task="0",state="starting"}', values: '1x120'}
    promql_expr_test:
      - expr: &firing 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 2m
        exp_samples: []
  - name: blocked
    interval: 15s
    input_series:
      - {series: 'babelqueue_stall{direction="sink",connector="c",task="0",cause="blocked"}', values: '_x2 1x120'}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: [{labels: '{alertname="BabelQueueStalled"}', value: 1}]
  - name: dropping
    interval: 15s
    input_series:
      - {series: 'babelqueue_stall{direction="source",connector="c",task="0",cause="dropping"}', values: '_x2 1x120'}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: [{labels: '{alertname="BabelQueueStalled"}', value: 1}]
  - name: delivers nothing
    interval: 15s
    input_series:
      - {series: 'babelqueue_stall{direction="source",connector="c",task="0",cause="delivers nothing"}', values: '_x2 1x120'}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: [{labels: '{alertname="BabelQueueStalled"}', value: 1}]
  - name: held
    interval: 15s
    input_series:
      - {series: 'babelqueue_stall{direction="source",connector="c",task="0",cause="held"}', values: '_x2 1x120'}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: [{labels: '{alertname="BabelQueueStalled"}', value: 1}]
  - name: not receiving
    interval: 15s
    input_series:
      - {series: 'babelqueue_stall{direction="source",connector="c",task="0",cause="not receiving"}', values: '_x6 1x120'}
      - {series: 'babelqueue_queue_depth{direction="source",connector="c",task="0",queue="q"}', values: '1x120'}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: [{labels: '{alertname="BabelQueueStalled"}', value: 1}]
  - name: no connection
    interval: 15s
    input_series:
      - {series: 'babelqueue_stall{direction="sink",connector="c",task="0",cause="no connection"}', values: '_x2 1x120'}
      - {series: 'babelqueue_intake{direction="sink",connector="c",task="0",state="broker away"}', values: '1x120'}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: [{labels: '{alertname="BabelQueueBrokerAway"}', value: 1}]
  - name: awaits kafka
    interval: 15s
    input_series:
      - {series: 'babelqueue_stall{direction="source",connector="c",task="0",cause="awaits kafka"}', values: '_x2 1x120'}
      - {series: 'babelqueue_silent_topic{direction="source",connector="c",task="0",topic="t"}', values: '_x7 1x120'}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: [{labels: '{alertname="BabelQueueTopicSilent"}', value: 1}]
  - name: unreadable queue
    interval: 15s
    input_series:
      - {series: 'babelqueue_stall{direction="source",connector="c",task="0",cause="unreadable queue"}', values: '_x2 1x120'}
      - {series: 'babelqueue_unreadable_queues{direction="source",connector="c",task="0"}', values: '1x120'}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: [{labels: '{alertname="BabelQueueQueueUnreadable"}', value: 1}]
  - name: failed
    interval: 15s
    input_series:
      - {series: 'babelqueue_stall{direction="sink",connector="c",task="0",cause="failed"}', values: '_x2 1x120'}
      - {series: 'kafka_connect_tasks{connector="c",state="failed"}', values: '1x120'}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: [{labels: '{alertname="BabelQueueTaskFailed"}', value: 1}]
  - name: a paused connector
    interval: 15s
    input_series:
      - {series: 'babelqueue_stall{direction="sink",connector="c",task="0",cause="blocked"}', values: '_x2 1x120'}
      - {series: 'babelqueue_intake{direction="sink",connector="c",task="0",state="broker away"}', values: '1x120'}
      - {series: 'kafka_connect_tasks{connector="c",state="paused"}', values: '1x120'}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: []
  - name: a rate-limited sink
    interval: 15s
    input_series:
      - {series: 'babelqueue_stall{direction="sink",connector="c",task="0",cause="none"}', values: '1x120'}
      - {series: 'babelqueue_oldest_in_flight_seconds{direction="sink",connector="c",task="0"}', values: '900x120'}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
  - name: a held message while others flow
    interval: 15s
    input_series:
      - {series: 'babelqueue_stall{direction="source",connector="c",task="0",cause="held"}', values: '_x2 1x120'}
      - {series: 'babelqueue_acknowledged_total{direction="source",connector="c",task="0"}', values: '0+5x120'}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: []
  - name: a task that stands by
    interval: 15s
    input_series:
      - {series: 'babelqueue_stall{direction="source",connector="c",task="0",cause="not receiving"}', values: '_x2 1x120'}
      - {series: 'babelqueue_queue_depth{direction="source",connector="c",task="0",queue="q"}', values: '1x120'}
      - {series: 'babelqueue_stall{direction="source",connector="c",task="1",cause="none"}', values: '1x120'}
      - {series: 'babelqueue_queue_depth{direction="source",connector="c",task="1",queue="q"}', values: '1x120'}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: []
  - name: retention passed a sink that has just started
    interval: 15s
    input_series:
      - {series: 'babelqueue_deleted_unread_total{direction="sink",connector="c",task="0"}', values: '90x360'}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: [{labels: '{alertname="BabelQueueDeletedUnread"}', value: 1}]
      - expr: *firing
        eval_time: 70m
        exp_samples: []
  - name: retention passed a paused sink
    interval: 15s
    input_series:
      - {series: 'babelqueue_deleted_unread_total{direction="sink",connector="c",task="0"}', values: '0x280 90x80'}
    promql_expr_test:
      - expr: *firing
        eval_time: 75m
        exp_samples: [{labels: '{alertname="BabelQueueDeletedUnread"}', value: 1}]
  - name: a deferred message
    interval: 15s
    input_series:
      - {series: 'babelqueue_stall{direction="source",connector="c",task="0",cause="none"}', values: '1x120'}
      - {series: 'babelqueue_queue_depth{direction="source",connector="c",task="0",queue="q"}', values: '1x120'}
      - {series: 'babelqueue_seconds_since_last_receive{direction="source",connector="c",task="0"}', values: '0+15x120'}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
  - name: a source that flows too slowly
    interval: 15s
    input_series:
      - {series: 'babelqueue_stall{direction="source",connector="c",task="0",cause="none"}', values: '1x120'}
      - {series: 'babelqueue_queue_depth{direction="source",connector="c",task="0",queue="q"}', values: '1x120'}
      - {series: 'babelqueue_seconds_since_last_receive{direction="source",connector="c",task="0"}', values: '1x120'}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: [{labels: '{alertname="BabelQueueSourceBehind"}', value: 1}]
