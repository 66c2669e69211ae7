// The calls that are new for users of commit 76cf0805. Never change them.
import assert from "node:assert/strict";
import test from "node:test";
import { trial } from "trial-kafka";

const flags = { command: [String(process.env.BILLING)], in: "orders", out: "invoices", faults: "none", artifacts: "" };

test("new flags", async () => {
  const report = await trial({ ...flags, code: ["off"], noShortcuts: true, previous: "A=1", debug: false });
  assert.equal(report.verdict, "pass");
  await assert.rejects(trial({ ...flags, debug: true, at: "end" }), /needs a moment before the end/);
  await assert.rejects(trial({ ...flags, debug: 9229, at: "end" }), /needs a moment before the end/);
  await assert.rejects(trial({ ...flags, for: "1s", corpus: "corpus" }), /goes on after the situations/);
});
