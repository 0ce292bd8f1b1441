# The documentation site: .ci/site builds it, and ".ci/site serve" shows it.
site_name: BabelQueue for Kafka Connect
site_description: Kafka Connect sources, sinks and single-message transforms for SQS, RabbitMQ, Service Bus, Pulsar, Redis and Artemis
repo_url: https://github.com/babelqueue/babelqueue-kafka-connect
site_dir: target/site
exclude_docs: /site/
extra_css: [site.css]
hooks: [docs/site/hooks.py]

extra:
  include:
    README.md: index.md
    CHANGELOG.md: changelog.md
    SECURITY.md: security.md
    CONTRIBUTING.md: development/contributing.md
    benchmarks/README.md: benchmarks/method.md
    benchmarks/docs/benchmarks.md: benchmarks/results.md

theme:
  name: material
  custom_dir: docs/site/theme
  font: false  # With web fonts, the pages would call other hosts.
  features: [content.code.copy, navigation.footer, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: blue grey}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: blue grey}

plugins:
  - search

markdown_extensions:
  - pymdownx.superfences
  - pymdownx.highlight: {pygments_lang_class: true}
  - tables
  - toc:
      permalink: true

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

nav:
  - Overview: index.md
  - 1. Set up a worker:
      - Tutorial: tutorial.md
      - Install on your own workers: install.md
  - 2. Connect your broker:
      - Amazon SQS: brokers/sqs.md
      - RabbitMQ: brokers/rabbitmq.md
      - Azure Service Bus: brokers/servicebus.md
      - Apache Pulsar: brokers/pulsar.md
      - Redis: brokers/redis.md
      - ActiveMQ Artemis: brokers/artemis.md
  - 3. Go to production: production.md
  - Everyday use:
      - Concepts: concepts.md
      - Common tasks: tasks.md
      - Messages: messages.md
      - Delivery guarantees: delivery.md
      - Retries and dead letters: dead-letters.md
      - Troubleshooting: troubleshooting.md
  - Evaluate:
      - Quickstart: quickstart.md
      - Comparison: comparison.md
      - Support matrix: support.md
      - Limitations: limitations.md
      - Benchmark results: benchmarks/results.md
      - Benchmark method: benchmarks/method.md
  - Migrate:
      - Move a team to Kafka, and back: move-team.md
      - A two-way bridge: two-way-bridge.md
      - Switch from another connector: migration.md
  - Managed services:
      - Amazon MQ for RabbitMQ, CloudAMQP: managed/rabbitmq.md
      - Amazon MQ for ActiveMQ: managed/activemq.md
      - Managed Redis: managed/redis.md
      - StreamNative Cloud: managed/pulsar.md
      - Amazon MSK and Confluent Cloud: managed/connect.md
      - Event Hubs and Redpanda: kafka-services.md
  - Guides:
      - Exactly-once: exactly-once.md
      - Wildcards, routing and filters: routing.md
      - Changing headers: headers.md
      - Round trips: round-trips.md
      - Transforms: transforms.md
      - Avro and schema registries: avro.md
      - Schemas for ParseJson: parse-json.md
      - Recipes: recipes.md
      - From a database to a queue: databases.md
      - Frameworks: frameworks.md
  - Operations:
      - Command line: command-line.md
      - Preview a connector: preview.md
      - Running a cluster: operations.md
      - Move to another Kafka cluster: move-cluster.md
      - Monitoring: monitoring.md
      - Tuning: tuning.md
      - Permissions: permissions.md
      - Security: security.md
      - A secured set-up: secured-setup.md
  - Reference:
      - Source settings: reference/source.md
      - Sink settings: reference/sink.md
      - Transform settings: reference/transforms.md
      - Re-injection settings: reference/reinject.md
      - Types and names in ParseJson: reference/json-types.md
      - Converted connectors: reference/conversions.md
      - Descriptions of queues: reference/descriptions.md
      - Metrics: reference/metrics.md
      - Dead-letter reasons: reference/dead-letter-reasons.md
      - Compatibility: compatibility.md
      - Changelog: changelog.md
  - For BabelQueue envelopes:
      - BabelQueue envelopes: envelopes.md
      - Envelopes on each broker: envelopes-on-brokers.md
      - Retries and deduplication of envelopes: envelope-delivery.md
      - Envelope contract: reference/contract.md
  - For contributors:
      - Contributing: development/contributing.md
      - Architecture: development/architecture.md
      - Promises and facts: development/promises.md
      - Testing: development/testing.md
      - Test servers: development/test-servers.md
      - Guarantees and their tests: development/guarantees.md
      - Releases and dependencies: development/dependencies.md
