// Copies orders to invoices in transactions of KafkaJS. Its manual asks for one transactional id for each input partition.
// Any error ends the process, which is then restarted.
const { Kafka, Partitioners, logLevel } = require("kafkajs");

const kafka = new Kafka({ brokers: String(process.env.KAFKA_BOOTSTRAP_SERVERS).split(","), logLevel: logLevel.ERROR });
const orders = kafka.consumer({ groupId: "billing" });
/** @type {Map<number, import("kafkajs").Producer>} */
const producers = new Map();
orders.on("consumer.crash", () => process.exit(1));
orders.on("consumer.group_join", () => {
  // Another member may have used these ids since.
  producers.forEach((producer) => producer.disconnect());
  producers.clear();
});

/** @param {number} partition */
async function producerOf(partition) {
  let producer = producers.get(partition);
  if (!producer) {
    const transactionalId = `billing-orders-${partition}`;
    producer = kafka.producer({ transactionalId, maxInFlightRequests: 1, idempotent: true, createPartitioner: Partitioners.DefaultPartitioner });
    await producer.connect();
    producers.set(partition, producer);
  }
  return producer;
}

/** @param {import("kafkajs").Batch} batch */
async function bill(batch) {
  const transaction = await (await producerOf(batch.partition)).transaction();
  await transaction.send({ topic: "invoices", messages: batch.messages.map(({ key, value }) => ({ key, value })) });
  const partitions = [{ partition: batch.partition, offset: String(BigInt(batch.lastOffset()) + 1n) }];
  await transaction.sendOffsets({ consumerGroupId: "billing", topics: [{ topic: "orders", partitions }] });
  await transaction.commit();
}

/** @param {unknown} error */
function crash(error) {
  console.error(error);
  process.exit(1);
}

async function main() {
  await orders.connect();
  await orders.subscribe({ topic: "orders", fromBeginning: true });
  await orders.run({ autoCommit: false, eachBatch: ({ batch }) => bill(batch).catch(crash) });
}

main();
