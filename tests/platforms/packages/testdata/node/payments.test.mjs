import test from "node:test";
import { startBroker, trial } from "trial-kafka";
import { roundTrip } from "./round-trip.mjs";

const charges = { in: "orders", calls: "/charge", promise: "once" };

test("mistake", (t) => trial({ node: "payments.mjs", ...charges, signal: t.signal }));

test("correction", (t) => trial({ node: "payments-fixed.mjs", ...charges, situations: "quick", signal: t.signal }));

test("broker", async (t) => {
  const broker = await startBroker({ topic: "orders:3" });
  t.after(() => broker.stop());
  await roundTrip(broker.bootstrapServers);
});
