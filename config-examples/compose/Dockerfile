# A Connect worker with the plugins. This file has not been run. See docs/install.md.
# Unpack your connectors' archives into ./plugins first, and give worker.properties the address of your Kafka.
FROM apache/kafka:4.2.2
COPY plugins/ /opt/kafka-plugins/
COPY worker.properties /opt/kafka/config/worker.properties
# A fixed young generation spares the collector copying messages in flight. It takes 2 GiB: see docs/tuning.md.
ENV KAFKA_HEAP_OPTS="-Xms2g -Xmx2g -Xmn1g"
EXPOSE 8083
CMD ["/opt/kafka/bin/connect-distributed.sh", "/opt/kafka/config/worker.properties"]
