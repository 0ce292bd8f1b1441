// Prints topics as KafkaJS reads them. KafkaClient.java describes the arguments and the output.
const { randomUUID } = require("node:crypto");
const { Kafka, logLevel } = require("kafkajs");

const [, servers, isolation, ...topics] = process.argv.slice(2);
const unfinished = new Set(topics);
const hex = (bytes) => (bytes ? bytes.toString("hex") : "");

function fail(error) {
  console.error(error);
  process.exit(1);
}

async function read() {
  const consumer = new Kafka({ brokers: servers.split(","), logLevel: logLevel.NOTHING }).consumer({
    groupId: randomUUID(),
    ...(isolation === "committed" && { readUncommitted: false }),
  });
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || fail(payload.error));
  await consumer.connect();
  await consumer.subscribe({ topics, fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ topic, message }) => {
      if (String(message.key) !== "end") {
        const headers = Object.entries(message.headers).flatMap(([name, values]) =>
          [values].flat().map((value) => `${name}=${hex(value)}`),
        );
        console.log([topic, hex(message.key), hex(message.value), ...headers].join("\t"));
      } else if (unfinished.delete(topic) && unfinished.size === 0) {
        process.exit(0);
      }
    },
  });
}

read().catch(fail);
