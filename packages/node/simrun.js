// Finds, starts and stops the program simrun.
const { spawn } = require("node:child_process");
const { existsSync, writeSync } = require("node:fs");
const path = require("node:path");
const { MessageChannel, Worker, receiveMessageOnPort, workerData } = require("node:worker_threads");

const stopMs = 40_000; // longer than simrun's own limit for a clean stop
const keptCharacters = 4000; // of standard error, for the message of an error

class TrialError extends Error {
  name = "TrialError";
}

/** @type {typeof import("./types").simrunPath} */
function simrunPath() {
  if (process.env.TRIAL_SIMRUN) return process.env.TRIAL_SIMRUN;
  const file = process.platform === "win32" ? "simrun.exe" : "simrun";
  const own = path.join(__dirname, "bin", file);
  if (existsSync(own)) return own;
  const carrier = `${require("./package.json").name}-${process.platform}-${process.arch}`;
  try {
    return path.join(path.dirname(require.resolve(`${carrier}/package.json`)), "bin", file);
  } catch (cause) {
    throw new TrialError(`${carrier} is missing: install optional dependencies, or set TRIAL_SIMRUN`, { cause });
  }
}

/** @param {Record<string, unknown>} flags */
function flagArguments(flags) {
  return Object.entries(flags).flatMap(([key, value]) => {
    const flag = `--${key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    if (value === undefined || value === null) return [];
    if (Array.isArray(value)) return value.map((item) => `${flag}=${item}`);
    if (typeof value === "object") return Object.entries(value).map(([name, item]) => `${flag}=${name}=${item}`);
    return [`${flag}=${value}`];
  });
}

/** @typedef {{cwd?: string, signal?: AbortSignal, log?: (text: string) => void}} Options */
/** @typedef {{line: string, status: number | null, error: string}} Result */

/** A command of simrun that prints one line of JSON. It ends with this process at the latest. */
class Simrun {
  #child;
  /** @type {Promise<void>} */
  #ended;
  #said = "";

  /**
   * @param {string} command
   * @param {string[]} args
   * @param {Options} options
   */
  constructor(command, args, { cwd, signal, log = (text) => process.stderr.write(text) }) {
    if (signal?.aborted) throw new TrialError("simrun was stopped before it started", { cause: signal.reason });
    const stop = () => this.stop();
    this.#child = spawn(simrunPath(), [command, "--attached", "--json", ...args], { cwd });
    this.#child.on("error", (error) => {
      this.#said += `simrun cannot start in ${cwd ?? process.cwd()}: ${error.message}\n`;
    });
    this.#child.stderr.setEncoding("utf8").on("data", (text) => {
      this.#said = (this.#said + text).slice(-keptCharacters);
      log(text);
    });
    signal?.addEventListener("abort", stop);
    this.#ended = new Promise((resolve) => {
      this.#child.on("close", () => {
        signal?.removeEventListener("abort", stop);
        resolve();
      });
    });
  }

  /** @returns {Promise<string>} */
  line() {
    return new Promise((resolve, reject) => {
      let line = "";
      this.#child.stdout.setEncoding("utf8").on("data", (text) => {
        line += text;
        if (line.endsWith("\n")) resolve(line);
      });
      this.#ended.then(() => reject(this.error()));
    });
  }

  /** Lets this process end while the command runs. */
  unref() {
    this.#child.unref();
    for (const pipe of this.#child.stdio) {
      /** @type {import("node:net").Socket} */ (pipe).unref();
    }
  }

  /** Ends the command cleanly, and returns its exit status. */
  async stop() {
    this.#child.stdin.destroy();
    const limit = setTimeout(() => this.#child.kill("SIGKILL"), stopMs); // it also keeps this process alive
    await this.#ended;
    clearTimeout(limit);
    return this.#child.exitCode;
  }

  /** Returns the error of a command that has ended. */
  error() {
    const status = this.#child.exitCode ?? this.#child.signalCode;
    return new TrialError(`${this.#said}(simrun exited with status ${status})`);
  }
}

/**
 * @param {string[]} args
 * @param {Options} options
 * @returns {Promise<Result>}
 */
async function runTry(args, options) {
  const simrun = new Simrun("try", args, options);
  const line = await simrun.line();
  const status = await simrun.stop();
  return { line, status, error: simrun.error().message };
}

/**
 * Runs a trial with a debugger in a worker, and blocks this thread. So no timer of the test runner ends it.
 * @param {string[]} args
 * @param {string | undefined} cwd
 * @returns {Result}
 */
function tryBlocking(args, cwd) {
  const { port1, port2 } = new MessageChannel();
  const done = new Int32Array(new SharedArrayBuffer(4));
  const trialToDebug = { args, cwd, done, port: port2 };
  new Worker(__filename, { workerData: { trialToDebug }, transferList: [port2], execArgv: [] }).unref();
  Atomics.wait(done, 0, 0);
  const result = receiveMessageOnPort(port1)?.message;
  if (!result.line) throw new TrialError(result.error);
  return result;
}

if (workerData?.trialToDebug) {
  const { args, cwd, done, port } = workerData.trialToDebug;
  runTry(args, { cwd, log: (text) => writeSync(2, text) }) // process.stderr needs the blocked thread
    .catch((error) => ({ error: error.message }))
    .then((result) => {
      port.postMessage(result);
      Atomics.store(done, 0, 1);
      Atomics.notify(done, 0);
    });
}

module.exports = { Simrun, TrialError, flagArguments, runTry, simrunPath, tryBlocking };
