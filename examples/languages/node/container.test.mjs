import { test } from "node:test";
import { KafkaContainer } from "@testcontainers/kafka";
import { roundTrip } from "./round-trip.mjs";

test("orders", async (t) => {
  const kafka = await new KafkaContainer("trial:4.3.0").start();
  t.after(() => kafka.stop());
  await roundTrip(`${kafka.getHost()}:${kafka.getMappedPort(9093)}`);
});
