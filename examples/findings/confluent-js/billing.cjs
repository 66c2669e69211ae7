// Copies orders to invoices with Confluent's client for JavaScript. An error of the producer ends the process, which is then restarted.
const { Kafka } = require("@confluentinc/kafka-javascript").KafkaJS;

const transactions = process.argv.includes("transactions");
const kafka = new Kafka({ "bootstrap.servers": String(process.env.KAFKA_BOOTSTRAP_SERVERS) });
const name = transactions ? { "transactional.id": `billing-${process.env.HOSTNAME}` } : {};
const orders = kafka.consumer({ "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": !transactions });
const invoices = kafka.producer({ ...name, "enable.idempotence": true });

/** @param {import("@confluentinc/kafka-javascript").KafkaJS.EachMessagePayload} order */
async function bill({ topic, partition, message }) {
  const invoice = { topic: "invoices", messages: [{ key: message.key, value: message.value }] };
  if (!transactions) {
    await invoices.send(invoice);
    return;
  }
  const transaction = await invoices.transaction();
  await transaction.send(invoice);
  await transaction.sendOffsets({ consumer: orders, topics: [{ topic, partitions: [{ partition, offset: String(BigInt(message.offset) + 1n) }] }] });
  await transaction.commit();
}

/** @param {unknown} error */
function crash(error) {
  console.error(error);
  process.kill(process.pid, "SIGKILL"); // process.exit would wait for the client's threads
}

async function main() {
  await invoices.connect();
  await orders.connect();
  await orders.subscribe({ topics: ["orders"] });
  await orders.run({ eachMessage: (order) => bill(order).catch(crash) });
}

main().catch(crash);
