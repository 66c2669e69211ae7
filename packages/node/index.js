// The functions of the package; types.d.ts describes them. One CommonJS module serves both require and import.
const { createHash } = require("node:crypto");
const path = require("node:path");
const { Simrun, TrialError, flagArguments, runTry, simrunPath, tryBlocking } = require("./simrun.js");

class TrialFailure extends Error {
  name = "TrialFailure";
  #report; // private, because test runners print all properties of an error

  /** @param {import("./types").Report} report */
  constructor(report) {
    super(report.text.trimEnd());
    this.#report = report;
  }

  get report() {
    return this.#report;
  }
}

/** The options that do not change which trial it is, so a value of TRIAL_REPLAY holds with a debugger. */
const notInName = Object.fromEntries(
  ["env", "signal", "artifacts", "debug", "at", "on", "strict", "budget", "shard"].map((key) => [key, undefined]),
);

/**
 * Runners have no common way to tell the name of a test. This one is the same in each checkout. It leaves out the
 * variables, because a checksum confirms the guess of a secret.
 * @param {import("./types").TrialOptions} options
 */
function defaultName(options) {
  const subject = [options.node ?? options.command ?? options.file ?? "trial"].flat()[0] ?? "";
  const words = flagArguments({ ...options, ...notInName });
  const sum = createHash("sha256").update(words.join(" ").replaceAll(process.cwd(), "")).digest("hex");
  const name = `${path.basename(subject)} ${sum.slice(0, 4)}`;
  const variants = variantsByName.get(name) ?? new Set();
  const variant = JSON.stringify(options.env ?? {});
  variantsByName.set(name, variants.add(variant));
  const index = [...variants].indexOf(variant);
  return index === 0 ? name : `${name} ${index + 1}`;
}

/**
 * The variables of the trials so far. Trials that differ only in them get numbers.
 * @type {Map<string, Set<string>>}
 */
const variantsByName = new Map();

/** @type {typeof import("./types").trial} */
async function trial(options = {}) {
  if (typeof options !== "object" || Array.isArray(options)) {
    throw new TrialError('trial takes an object, as in trial({ node: "billing.js", in: "orders", out: "invoices" })');
  }
  const { node, command, cwd, signal, test = defaultName(options), ...flags } = options;
  if (node && command) throw new TrialError("give either node or command");
  const program = node ? [process.execPath, node].flat() : command;
  const args = flagArguments({ test, ...flags }).concat(program ? ["--", program].flat() : []);
  const debugs = flags.debug !== undefined && flags.debug !== false;
  const { line, status, error } = debugs ? tryBlocking(args, cwd) : await runTry(args, { cwd, signal });
  const report = JSON.parse(line);
  if (report.verdict !== "pass") throw status === 1 ? new TrialFailure(report) : new TrialError(report.text);
  if (status !== 0) throw new TrialError(error);
  process.stderr.write(report.text);
  return report;
}

/** @type {typeof import("./types").startBroker} */
async function startBroker({ cwd, signal, ...flags } = {}) {
  const simrun = new Simrun("serve", flagArguments({ listen: "127.0.0.1:0", logLevel: "warn", ...flags }), {
    cwd,
    signal,
  });
  const addresses = JSON.parse(await simrun.line());
  simrun.unref();
  return {
    addresses,
    bootstrapServers: addresses.bootstrapServers,
    brokers: addresses.bootstrapServers.split(","),
    async stop() {
      await simrun.stop();
    },
  };
}

module.exports = { TrialError, TrialFailure, simrunPath, startBroker, trial };
