// Charges each order once: kafkajs commits an offset after the call, and the key makes a repeated call harmless.
// @ts-check
import { Kafka, logLevel } from "kafkajs";

/** @param {import("kafkajs").KafkaMessage} order */
async function charge(order) {
  const headers = { "Idempotency-Key": encodeURIComponent(String(order.key)) }; // a header takes no Unicode
  await new Promise((done) => setTimeout(done, 20)); // it looks up the price
  const signal = AbortSignal.timeout(10_000); // a call that hangs would delay the stop at SIGTERM
  const response = await fetch(`${process.env.ENDPOINT_URL}/charge`, { method: "POST", headers, body: String(order.value), signal });
  if (!response.ok) throw new Error(await response.text());
}

const brokers = String(process.env.KAFKA_BOOTSTRAP_SERVERS).split(",");
const consumer = new Kafka({ brokers, logLevel: logLevel.WARN }).consumer({ groupId: "payments" });
consumer.on("consumer.crash", ({ payload }) => payload.restart || process.exit(1)); // kafkajs outlasts a failover by itself
process.on("SIGTERM", () => consumer.disconnect().finally(() => process.exit(0)));
await consumer.connect();
await consumer.subscribe({ topic: "orders", fromBeginning: true });
await consumer.run({
  eachMessage: async ({ message }) => {
    if (message.value) await charge(message); // a tombstone has nothing to charge
  },
});
