// The calls that are new for users of commit f086df7b. Never change them.
import assert from "node:assert/strict";
import test from "node:test";
import { trial } from "trial-kafka";

const flags = { command: [String(process.env.BILLING)], in: "orders", out: "invoices", faults: "none", artifacts: "" };

test("endpoint responses as an object, a string and a list", async () => {
  assert.equal((await trial({ ...flags, response: { "/stock": "200 true" } })).verdict, "pass");
  await assert.rejects(trial({ ...flags, response: "FETCH /stock=200" }), /FETCH/);
  await assert.rejects(trial({ ...flags, response: ["FETCH /stock=200", "/card=404"] }), /FETCH/);
});
