// Copies orders to invoices with KafkaJS.
const { Kafka, logLevel } = require("kafkajs");

const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(","), logLevel: logLevel.ERROR, retry: { retries: 20 } });
const orders = kafka.consumer({ groupId: "billing", sessionTimeout: 10000, maxWaitTimeInMs: 100, readUncommitted: false });
const invoices = kafka.producer({ idempotent: true });

async function bill({ key, value }) {
  await new Promise((resolve) => setTimeout(resolve, 50));
  await invoices.send({ topic: "invoices", messages: [{ key, value }], acks: -1 });
}

async function main() {
  await invoices.connect();
  await orders.subscribe({ topic: "orders", fromBeginning: true });
  await orders.run({
    eachMessage: async ({ message }) => {
      await bill(message);
    },
  });
}

main();
