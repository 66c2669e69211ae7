// Tests of the installed package. $BILLING is the program of examples/programs/billing, and $FIXED its correction.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import test from "node:test";
import { simrunPath, startBroker, TrialError, TrialFailure, trial } from "trial-kafka";

const billing = { command: [String(process.env.BILLING)], in: "orders", out: "invoices", shrinkRuns: 0, jobs: 1 };
const endless = { command: ["sh", "-c", "while :; do :; done"], in: "a", out: "b", replicas: 1 };
const cli = "node_modules/.bin/simrun";

test("require and import give the same classes", () => {
  assert.equal(createRequire(import.meta.url)("trial-kafka").TrialFailure, TrialFailure);
});

test("a failure has its story and repeats", async (t) => {
  const failure = await trial(billing).catch((error) => error);
  assert.ok(failure instanceof TrialFailure, failure);
  assert.match(failure.message, /^FAIL: at-least-once.*replay:/s);
  const broken = /** @type {{ kind: string, events: { kind: string, text: string }[] }} */ (failure.report.broken);
  assert.equal(broken.kind, "lost");
  const commit = broken.events.find((event) => event.kind === "committed");
  assert.ok(commit && failure.message.includes(commit.text), failure.message);

  const pass = await trial({ ...billing, faults: "none", keepOutput: true });
  assert.equal(pass.verdict, "pass");
  assert.ok(existsSync(String(failure.report.artifacts?.timeline)), "another trial has replaced the files");

  process.env.TRIAL_REPLAY = failure.message.match(/TRIAL_REPLAY='(.*)'/)?.[1];
  t.after(() => delete process.env.TRIAL_REPLAY);
  await assert.rejects(trial(billing), { name: "TrialFailure", message: /bit for bit/ });
});

test("a script has the Node of the test", async () => {
  const options = { node: "--version", in: "a", out: "b", replicas: 1 };
  await assert.rejects(trial(options), { name: "TrialFailure", message: new RegExp(process.version) });
});

test("a file is found in cwd", async () => {
  const cwd = mkdtempSync("trial-");
  const promises = [{ "at-least-once": { topic: "invoices" } }];
  const file = { services: { app: { command: billing.command } }, load: { topic: "orders" }, promises };
  writeFileSync(`${cwd}/trial.yaml`, JSON.stringify(file));
  assert.equal((await trial({ cwd, faults: "none", test: "a file" })).verdict, "pass");
  await assert.rejects(trial({ file: "missing.yaml" }), { name: "TrialError", message: /missing\.yaml/ });
});

test("options become flags", async () => {
  const flags = { ...billing, faults: "none", env: { A: 1 }, deadLetter: undefined, strict: true, debug: false };
  assert.equal((await trial({ ...flags, response: { "/stock": "200 true" } })).verdict, "pass");
  await assert.rejects(trial({ ...flags, response: ["FETCH /stock=200", "/card=404"] }), /FETCH/);
});

test("no verdict is an error", async () => {
  await assert.rejects(trial({ deadLeter: "x" }), { name: "TrialError", message: /did you mean --dead-letter/ });
  await assert.rejects(trial({ ...endless, patience: "100ms" }), { name: "TrialError", message: /STUCK/ });
  await assert.rejects(trial({ cwd: "missing" }), { name: "TrialError", message: /cannot start in missing/ });
  await assert.rejects(startBroker({ set: { "num.partitions": "many" } }), TrialError);
});

test("a short budget gives no wrong verdict", async () => {
  await assert.rejects(trial({ ...billing, budget: "0.5s" }), { message: /budget|not in invoices/ });
  const fixed = { ...billing, command: [String(process.env.FIXED)], situations: "pairs", budget: "0.5s" };
  await assert.rejects(trial(fixed), { name: "TrialError", message: /budget/ });
});

test("a signal ends a trial", async () => {
  const timeout = new AbortController();
  const running = trial({ ...endless, patience: "1h", signal: timeout.signal });
  timeout.abort();
  await assert.rejects(running, { name: "TrialError", message: /INTERRUPTED/ });
});

test("a debugger is invited despite a timeout", async (t) => {
  const options = "{ node: ['-e', '1'], in: 'a', out: 'b', replicas: 1, debug: 0, signal: AbortSignal.timeout(1) }";
  const child = spawn(process.execPath, ["-e", `require("trial-kafka").trial(${options})`]);
  t.after(() => child.kill());
  let said = "";
  for await (const text of child.stderr.iterator({ destroyOnReturn: false })) {
    said += text;
    if (said.includes("node inspect")) break;
  }
  const address = said.match(/waits for a debugger at (\S+)/)?.[1];
  assert.ok(address, said);
  assert.match(await (await fetch(`http://${address}/json/list`)).text(), new RegExp(`ws://${address}/`));
});

test("brokers run side by side until they are stopped", async () => {
  const both = await Promise.all([startBroker({ topic: ["orders"], brokers: 2 }), startBroker()]);
  for (const broker of both) {
    assert.equal(broker.brokers.join(), broker.bootstrapServers);
    assert.equal(spawnSync(simrunPath(), ["wait", broker.bootstrapServers]).status, 0);
    await broker.stop();
    assert.throws(() => process.kill(broker.addresses.pid, 0), { code: "ESRCH" });
  }
});

test("a forgotten broker does not keep a test alive", () => {
  const script = "require('trial-kafka').startBroker().then((broker) => console.log(broker.brokers[0]))";
  assert.match(spawnSync(process.execPath, ["-e", script], { encoding: "utf8" }).stdout, /^127/);
});

test("the command passes on its status and signals", async () => {
  assert.equal(spawnSync(cli, ["try", "--inn"]).status, 2);
  const serve = spawn(cli, ["serve", "--listen=127.0.0.1:0"]);
  await once(serve.stdout, "data");
  serve.kill();
  assert.deepEqual(await once(serve, "close"), [0, null]);
});
