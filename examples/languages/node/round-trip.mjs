import assert from "node:assert";
import { Kafka } from "kafkajs";

export async function roundTrip(server) {
  const kafka = new Kafka({ brokers: [server] }), producer = kafka.producer(), consumer = kafka.consumer({ groupId: "audit" });
  await Promise.all([producer.connect(), consumer.connect()]);
  await producer.send({ topic: "orders", messages: [{ value: "hello" }] });
  await consumer.subscribe({ topic: "orders", fromBeginning: true });
  const { message } = await new Promise((resolve) => consumer.run({ eachMessage: async (m) => resolve(m) }));
  await Promise.all([producer.disconnect(), consumer.disconnect()]);
  assert.equal(message.value.toString(), "hello");
}
