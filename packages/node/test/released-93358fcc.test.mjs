// The calls that users of commit 93358fcc have in their tests. Never change them.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, writeFileSync } from "node:fs";
import test from "node:test";
import { simrunPath, startBroker, TrialError, TrialFailure, trial } from "trial-kafka";

const command = [String(process.env.BILLING)];
const flags = { in: ["orders"], out: "invoices", env: { A: 1 }, deadLetter: undefined, artifacts: "" };

test("commands and scripts", async (t) => {
  const faults = "brief: 0.892s kill app-1 after commit for 1s";
  const options = { ...flags, command, faults, promise: "at-least-once", test: "loss", signal: t.signal };
  const failure = await trial(options).catch((error) => error);
  assert.ok(failure instanceof TrialFailure, failure);
  assert.equal(failure.report.verdict, "fail");
  assert.ok(failure.report.text.includes(String(failure.report.replay)));
  await assert.rejects(trial({ ...flags, node: ["--version"], replicas: 1 }), TrialFailure);
});

test("a file", async () => {
  const cwd = mkdtempSync("trial-");
  const promises = [{ "at-least-once": { topic: "invoices" } }];
  const file = { services: { app: { command } }, load: { topic: "orders" }, promises };
  writeFileSync(`${cwd}/trial.yaml`, JSON.stringify(file));
  assert.equal((await trial({ cwd, faults: "none" })).verdict, "pass");
  await assert.rejects(trial({ file: "missing.yaml" }), TrialError);
});

test("a broker", async () => {
  assert.ok(existsSync(simrunPath()));
  const broker = await startBroker({ topic: "orders:3", brokers: 2, set: { "num.partitions": 2 } });
  assert.equal(broker.brokers.join(), broker.bootstrapServers);
  assert.ok(broker.addresses.pid > 0);
  await broker.stop();
});
