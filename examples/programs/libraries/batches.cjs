// Sends the invoices of a batch of orders at the same time, with an idempotent producer, and then commits.
const { Kafka, logLevel } = require("kafkajs");

const kafka = new Kafka({ brokers: String(process.env.KAFKA_BOOTSTRAP_SERVERS).split(","), logLevel: logLevel.ERROR });
const [orders, invoices] = [kafka.consumer({ groupId: "billing" }), kafka.producer({ idempotent: true })];
orders.on("consumer.crash", () => process.exit(1));
Promise.all([invoices.connect(), orders.connect(), orders.subscribe({ topic: "orders", fromBeginning: true })]).then(() =>
  orders.run({
    eachBatch: async ({ batch }) => {
      await Promise.all(batch.messages.map(({ key, value }) => invoices.send({ topic: "invoices", messages: [{ key, value }] })));
    },
  }),
);
