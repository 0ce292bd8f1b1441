"""Prints topics as a Python client reads them. KafkaClient.java describes the arguments and the output."""

import asyncio
import sys
import uuid

client, servers, isolation, *topics = sys.argv[1:]
unfinished = set(topics)
group = str(uuid.uuid4())
committed = isolation == "committed"


def show(topic, key, value, headers):
    """Prints a record, and returns whether every topic has ended."""
    if key == b"end":
        unfinished.discard(topic)
    else:
        fields = [f"{name}={(data or b'').hex()}" for name, data in headers or []]
        print(topic, (key or b"").hex(), (value or b"").hex(), *fields, sep="\t")
    return not unfinished


def options():
    chosen = {"isolation_level": "read_committed"} if committed else {}
    return {"bootstrap_servers": servers, "group_id": group, "auto_offset_reset": "earliest", **chosen}


def kafka_python():
    from kafka import KafkaConsumer

    consumer = KafkaConsumer(*topics, **options())
    for record in consumer:
        if show(record.topic, record.key, record.value, record.headers):
            break
    consumer.close()


async def aiokafka():
    from aiokafka import AIOKafkaConsumer

    async with AIOKafkaConsumer(*topics, **options()) as consumer:
        async for record in consumer:
            if show(record.topic, record.key, record.value, record.headers):
                break


def librdkafka():
    from confluent_kafka import Consumer, KafkaException

    chosen = {"isolation.level": "read_committed"} if committed else {}
    consumer = Consumer({"bootstrap.servers": servers, "group.id": group, "auto.offset.reset": "earliest", **chosen})
    consumer.subscribe(topics)
    while True:
        record = consumer.poll()
        if record.error():
            raise KafkaException(record.error())
        if show(record.topic(), record.key(), record.value(), record.headers()):
            break
    consumer.close()


if client == "aiokafka":
    asyncio.run(aiokafka())
else:
    {"kafka-python": kafka_python, "librdkafka": librdkafka}[client]()
