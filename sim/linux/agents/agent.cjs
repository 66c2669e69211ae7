// Trial's agent for Node. code_messages.go describes its messages. rewrite.cjs is loaded with the first file of the user.
// Both must run on Node 16.
"use strict";

const fs = require("fs");
const Module = /** @type {any} */ (require("module"));
const { fileURLToPath } = require("url");
const { isProxy } = require("util").types;
const { readlinkSync, writeSync } = fs;
const { stringify } = JSON;

const [NEW, DETAILS, STACKS] = [1, 4, 8];
const FLAGS_DESCRIPTOR = 0x7fff7472;
const [STACK_SIGNAL, STACK_SIGNAL_NUMBER] = ["SIGPWR", 30];
const [MOST_SITES, MOST_FRAMES, SITES_IN_MESSAGE, LONGEST_SOURCE] = [1 << 17, 8, 400, 1 << 20];

/** @typedef {{path: string, line: number}} Place */
/** @typedef {Place & {function: string}} Frame */
/** @typedef {Frame & {handler?: boolean, from?: number, throws?: boolean, call?: string, flag: number, file?: number, index?: number}} Site */
/** @typedef {(line: number, column: number) => Place | undefined} Locate Both count from 1. */

const flags = new Uint8Array(MOST_SITES);
/** The number of calls that wait at each site. */
const waiting = new Int32Array(MOST_SITES);
/** @type {Site[]} The first one is not used. */
const sites = [{ path: "", line: 0, function: "", flag: 0 }];
/** @type {Map<string, {source: string, text: string, locate: Locate}>} The watched files. */
const files = new Map();
/** @type {Map<string, boolean>} */
const owned = new Map();
/** V8 makes the text of a stack when it is first read. So the agent must not read it if the program changes messages afterwards. */
let changesMessages = false;
/** Whether the program has called module.registerHooks. */
let hasOwnHooks = false;
/** The file that the loader of CommonJS has last read through the agent. */
let lastRead = "";
const { ".js": usualLoader, ".ts": usualTypeScriptLoader } = Module._extensions;
const usualStackTrace = Error.prepareStackTrace;
const [major, minor] = process.versions.node.split(".").map(Number);
/** In earlier versions any hook of module.registerHooks takes require.cache from imported CommonJS, and breaks module.register. */
const hooksWork = major >= 26 || (major === 24 && minor >= 16);
const TYPESCRIPT = /\.[cm]?tsx?$/;

/** Returns Trial's reply. @param {object} message */
function send(message) {
  try {
    return readlinkSync(`/run/trial/agent/${stringify(message)}`);
  } catch {
    return "";
  }
}

/** Wraps a function that the program calls. An error of the agent goes to Trial, and the program gets undefined.
 * @template {unknown[]} A @template R @param {(...args: A) => R} body @returns {(...args: A) => R | undefined} */
function entryPoint(body) {
  return (...args) => {
    try {
      return body(...args);
    } catch (error) {
      // After a stack overflow the program goes on without the event.
      if (!(error instanceof RangeError)) send({ op: "failure", text: `${String(error)} (in ${body.name})` });
    }
  };
}

/** Tells Trial that a file runs as it is. @param {string} path @param {string} text the reason */
const leaveOut = (path, text) => void send({ op: "problem", path, text });

/** @param {string} path */
function owns(path) {
  if (!owned.has(path)) owned.set(path, !(guesses && path.includes("/node_modules/")) && send({ op: "owns", path }) === "yes");
  return owned.get(path);
}

// Loading

/** Returns the source of a file with its sites, if it can have any.
 * @param {string} file @param {string} source @param {boolean} hasTypes Node is going to strip them @returns {string} */
const watched = (file, source, hasTypes) => tryToRewrite(file, source, hasTypes) ?? source;

const tryToRewrite = entryPoint(function rewriteFile(/** @type {string} */ file, /** @type {string} */ source, /** @type {boolean} */ hasTypes) {
  const known = files.get(file);
  if (known?.source === source) return known.text;
  if (known && source.includes("/*<*/")) return source; // it has passed the agent on its way through the loader
  if (source.length > LONGEST_SOURCE) return leaveOut(file, "it is larger than 1 MB");
  if (hasTypes && (process.features.typescript !== "strip" || !Module.stripTypeScriptTypes)) return leaveOut(file, "Node transforms its types, or is older than 22.13");
  if (!hasTypes && TYPESCRIPT.test(file) && !/\/\/# source(Mapping)?URL=/.test(source)) return leaveOut(file, "its compiler gives no source map");
  const { rewrite, withoutTypes } = rewriter();
  try {
    const result = rewrite(file, hasTypes ? withoutTypes(source) : source, owns, notable);
    if (sites.length + result.sites.length > MOST_SITES) return leaveOut(file, "the program has too many lines");
    declare(result.sites);
    changesMessages ||= /\b(e|ex|err|error)\.(message|name)\s*\+?=[^=]/.test(source);
    files.set(file, { source, ...result.finish() });
    return files.get(file)?.text;
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof RangeError) return leaveOut(file, error.message);
    throw error;
  }
});

/** @type {typeof import("./rewrite.cjs") | undefined} */
let loadedRewriter;
const rewriter = () => (loadedRewriter ??= require("./rewrite.cjs"));

/** Gives the sites their flags. A bundle has those of several files. @param {Site[]} all */
function declare(all) {
  for (const path of new Set(all.map((site) => site.path))) {
    const own = all.filter((site) => site.path === path);
    for (let start = 0; start < own.length; start += SITES_IN_MESSAGE) {
      const part = own.slice(start, start + SITES_IN_MESSAGE);
      const first = sites.length;
      const file = Number(send({ op: "file", path, sites: part.map((s) => ({ line: s.line, function: s.function, handler: s.handler, from: s.from, call: s.call })) }));
      part.forEach((site, index) => {
        sites.push(Object.assign(site, { flag: first + index, file, index }));
        flags[site.flag] = (site.line ? NEW : 0) | (site.handler || site.call || !site.line ? DETAILS : 0);
      });
      writeSync(FLAGS_DESCRIPTOR, flags, first, part.length, file);
    }
  }
}

/** @param {Function} above @param {number} most @returns {NodeJS.CallSite[]} */
function callers(above, most) {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const holder = { stack: [] };
  try {
    Object.assign(Error, { prepareStackTrace: (/** @type {Error} */ _, /** @type {unknown} */ stack) => stack, stackTraceLimit: most });
    Error.captureStackTrace(holder, above);
    return Array.isArray(holder.stack) ? holder.stack : [];
  } catch {
    return []; // the program has frozen Error
  } finally {
    Reflect.set(Error, "prepareStackTrace", prepareStackTrace);
    Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
  }
}

/** Reports whether a loader of Node has called a function to read a file of the user. @param {Function} reader @param {string} file */
function loads(reader, file) {
  return /\.[cm]?[jt]s$|\/[^./]+$/.test(file) && callers(reader, 1)[0]?.getFileName()?.startsWith("node:internal/modules/") && owns(file);
}

/** Reports whether a hook or a compiler of the program may change CommonJS after it is read. Those must get the file as it is. */
const isCompiledLater = () => hasOwnHooks || Module._extensions[".js"] !== usualLoader || Module._extensions[".ts"] !== usualTypeScriptLoader;

/** Returns what a loader of Node gets for a file that it has read. @param {string} file @param {string} source */
function afterRead(file, source) {
  const hasTypes = TYPESCRIPT.test(file);
  return hasTypes && hasOwnHooks ? (leaveOut(file, "hooks that compile TypeScript need Node 24.16") ?? source) : watched(file, source, hasTypes);
}

/** Replaces readFileSync for one call, or else until the loader of ECMAScript modules has taken it. @param {boolean} once */
function hookReads(once) {
  const read = fs.readFileSync;
  /** @param {any} args */
  function readFileSync(...args) {
    const remove = () => fs.readFileSync === readFileSync && Object.assign(fs, { readFileSync: read });
    if (once) remove();
    const source = read.apply(fs, args);
    const file = typeof source === "string" ? args[0] : fileOfURL(args);
    if (typeof file !== "string" || !loads(readFileSync, file)) return source;
    if (typeof source === "string") {
      if (isCompiledLater()) return source;
      const text = afterRead(file, source);
      lastRead = file;
      return text;
    }
    remove();
    return hooksWork ? source : Buffer.from(afterRead(file, textOf(source)));
  }
  return Object.assign(fs, { readFileSync }).readFileSync;
}

/** Returns the file for the arguments of a read, if they are as those of the loader of ECMAScript modules. @param {any[]} args */
const fileOfURL = (args) => args.length === 1 && args[0]?.protocol === "file:" && fileURLToPath(args[0]);

/** Changes what the loader of CommonJS reads, or else what it compiles. Only the latter adds a frame to stack traces. */
function watchCommonJS() {
  const { _nodeModulePaths: paths, prototype } = Module;
  const compile = prototype._compile;
  /** @type {unknown} */
  let hook;
  // The loader calls this just before it reads a file.
  Module._nodeModulePaths = function (/** @type {string} */ folder, /** @type {unknown[]} */ ...more) {
    const result = paths.call(this, folder, ...more);
    lastRead = "";
    if (fs.readFileSync !== hook && !(guesses && folder.includes("/node_modules/"))) hook = hookReads(true);
    return result;
  };
  /** @param {unknown} file */
  const isMissed = (file) => typeof file === "string" && file.startsWith("/") && file !== lastRead && owns(file);
  /** Gets the result of a compiler such as ts-node, and files that an ECMAScript module imports. @this {any} @param {any[]} args */
  function _compile(...args) {
    const [source, file, format] = args;
    if (typeof source === "string" && file === this.filename && isMissed(file)) args[0] = watched(file, source, /typescript$/.test(format));
    return compile.apply(this, args);
  }
  Object.defineProperty(prototype, "_compile", {
    get() {
      return this === prototype || isMissed(this.filename) ? _compile : compile;
    },
    set(value) {
      Object.defineProperty(this, "_compile", { value, writable: true, enumerable: true, configurable: true });
    },
  });
}

/** Changes what the loader of ECMAScript modules reads. */
function watchModules() {
  const { registerHooks } = Module;
  const hooks = {
    load(/** @type {string} */ url, /** @type {any} */ context, /** @type {Function} */ next) {
      const result = next(url, context);
      const skipsCompile = major < 26 && result.format === "commonjs-typescript" && [...context.conditions].includes("import");
      const file = (skipsCompile || /^module(-typescript)?$/.test(result.format)) && result.source && url.startsWith("file:") && fileURLToPath(url);
      return file && owns(file) ? { ...result, source: watched(file, textOf(result.source), result.format !== "module") } : result;
    },
  };
  let registered = hooksWork ? registerHooks(hooks) : undefined;
  if (registerHooks) {
    // The latest hook is the outermost. There the agent gets what those of the program make of a file.
    Module.registerHooks = function (/** @type {unknown[]} */ ...args) {
      rewriter(); // they must not see it
      const result = registerHooks.apply(this, args);
      hasOwnHooks = true;
      registered?.deregister();
      registered &&= registerHooks(hooks);
      return result;
    };
  }
  if (hooksWork) return;
  if (major >= 22) hookReads(false);
  const promises = /** @type {any} */ (fs.promises);
  const read = promises.readFile;
  promises.readFile = function readFile(/** @type {any[]} */ ...args) {
    const result = read.apply(this, args);
    const file = fileOfURL(args);
    return file && loads(readFile, file) ? result.then((/** @type {Buffer} */ source) => Buffer.from(afterRead(file, textOf(source)))) : result;
  };
}

/** Names the workers that start without the agent. Adding it to their env would change what the program sees. */
function watchWorkers() {
  const check = entryPoint(function checkWorker(/** @type {string | URL} */ file, /** @type {any} */ options) {
    const env = options?.env;
    if (!env || typeof env !== "object" || options.eval || String(env.NODE_OPTIONS).includes(__filename) || String(file).startsWith("data:")) return;
    const path = typeof file === "string" ? require("path").resolve(file) : fileURLToPath(file);
    if (owns(path)) leaveOut(path, "the env option of the Worker drops NODE_OPTIONS; add ...process.env to it");
  });
  threads.Worker = threads.Worker.prototype.constructor = new Proxy(threads.Worker, {
    construct(target, args, newTarget) {
      const worker = Reflect.construct(target, args, newTarget);
      check(args[0], args[1]);
      return worker;
    },
  });
}

/** @param {string | Uint8Array} source */
const textOf = (source) => (typeof source === "string" ? source : Buffer.from(source).toString());

// Events

/** @param {string} file a path or a URL @param {number} line @param {number} column @param {string | null} name
 * @param {boolean} [isMapped] source maps are applied to the stack @returns {Frame[]} */
function frameAt(file, line, column, name, isMapped) {
  const path = file.startsWith("file:") ? fileURLToPath(file) : file;
  const located = files.get(path)?.locate(line, column);
  // A compiler that runs at startup gives its result the name of the source.
  const isOriginal = !files.has(path) || (isMapped && (located?.path ?? path) === path);
  const place = isOriginal ? owned.get(path) && { path, line } : located;
  return place ? [{ ...place, function: name || "<anonymous>" }] : [];
}

/** Returns the frames of the user, also those that await this call. @param {Function} above */
function framesAbove(above) {
  const all = callers(above, 4 * MOST_FRAMES);
  return all.flatMap((c) => frameAt(c.getFileName() ?? "", c.getLineNumber() ?? 0, c.getColumnNumber() ?? 0, c.getFunctionName())).slice(0, MOST_FRAMES);
}

/** Returns a property, unless it has a getter. @param {any} object @param {string} name */
const field = (object, name) => Object.getOwnPropertyDescriptor(object, name)?.value;

/** Node quotes the source of an uncaught error only if nobody has read its stack. @param {any} error @param {boolean} mayEscape */
function describe(error, mayEscape) {
  if (typeof error !== "object" || error === null) return error === undefined ? undefined : { type: typeof error, message: String(error).slice(0, 500) };
  const lines = !mayEscape && !changesMessages && typeof error.stack === "string" ? [...error.stack.matchAll(/^ +at (?:async )?(?:(.*?) \()?((?:file:|\/).*):(\d+):(\d+)\)?$/gm)] : [];
  const mapsStacks = process.sourceMapsEnabled || Error.prepareStackTrace !== usualStackTrace; // as with tsx and ts-node
  const frames = lines.flatMap(([, name, file, line, column]) => frameAt(file, Number(line), Number(column), name, mapsStacks));
  const message = typeof error.message === "string" ? error.message.slice(0, 500) : "";
  return { type: String(error.constructor?.name), message, frames: frames.slice(0, MOST_FRAMES) };
}

/** Returns the texts among some values, and the place of the first record. @param {unknown[]} variables */
function valuesOf(variables) {
  /** @type {string[]} */
  const parts = [];
  /** @type {{topic?: string, partition?: number, offset?: number}} */
  const record = {};
  /** @param {any} value @param {number} depth */
  const add = (value, depth) => {
    if (typeof value === "string") parts.push(value.slice(0, 200));
    if (typeof value !== "object" || value === null || parts.length > 40 || isProxy(value)) return;
    if (Buffer.isBuffer(value)) parts.push(value.toString("utf8", 0, 200));
    else if (depth > 0 && Array.isArray(value)) for (const item of value.slice(0, 8)) add(item, depth - 1);
    else if (depth > 0 && !ArrayBuffer.isView(value)) {
      const [topic, partition, offset] = ["topic", "partition", "offset"].map((name) => field(value, name));
      if (typeof topic === "string") record.topic ??= topic;
      if (Number.isInteger(partition)) record.partition ??= partition;
      if (typeof offset !== "object" && /^\d{1,15}$/.test(String(offset))) record.offset ??= Number(offset);
      for (const name of Object.keys(value).slice(0, 12)) add(field(value, name), depth - 1);
    }
  };
  for (const value of variables) add(value, 2);
  return { values: parts.join(" ").slice(0, 1500), record: Object.keys(record).length === 3 ? record : undefined };
}

/** @param {Frame[]} frames @param {unknown} error @param {unknown[]} [variables] @param {boolean} [mayEscape] */
function details(frames, error, variables = [], mayEscape = false) {
  const result = { frames };
  try {
    Object.assign(result, { error: describe(error, mayEscape) });
    Object.assign(result, valuesOf(variables));
  } catch {} // a getter of the error has failed
  return result;
}

/** @param {number} flag @param {unknown[]} variables @param {unknown} [error] */
function hit(flag, variables, error) {
  const { file, index, throws } = sites[flag];
  const value = flags[flag];
  flags[flag] &= ~NEW;
  if (value & STACKS) printStacks(framesAbove(hit));
  const reply = send({ op: "hit", file, site: index, flags: value, ...(value & DETAILS ? details(framesAbove(hit), error, variables, throws) : {}) });
  if (reply === "step") send({ op: "step", file, site: index, ...details([], undefined, variables) });
}

/** @param {number} flag */
function raised(flag) {
  if (flags[flag] & DETAILS) send({ op: "raised", file: sites[flag].file, site: sites[flag].index });
}

/** Reports an error that ends an async function, unless one of the user awaits it. @param {number} flag @param {unknown[]} variables @param {unknown} error */
function left(flag, variables, error) {
  const frames = flags[flag] & DETAILS ? framesAbove(left) : [];
  if (frames.length !== 1) return;
  const awaited = callers(left, MOST_FRAMES).some((caller) => caller.getFileName()?.includes("/node_modules/"));
  const result = /** @type {any} */ (details(frames, error, variables, !awaited));
  if (result.error?.frames?.length) result.frames = result.error.frames; // the frame itself is at the end of the function
  send({ op: "uncaught", file: sites[flag].file, site: sites[flag].index, ends: awaited ? "call" : "task", ...result });
}

/** @param {unknown} error */
function uncaught(error) {
  if (process.listenerCount("uncaughtException") > 0) return;
  const result = /** @type {any} */ (details([], error));
  send({ op: "uncaught", ends: isMainThread ? "process" : "thread", ...result, frames: result.error?.frames });
}

/** Moves a call from one await to the next. @param {number | undefined} from @param {number} to */
function wait(from, to) {
  waiting[from ?? 0]--;
  waiting[to]++;
  return to;
}

/** Prints the stacks as Python's faulthandler does. @param {Frame[]} running */
function printStacks(running) {
  /** @param {string} name @param {Frame[]} frames */
  const stack = (name, frames) => `${name} (most recent call first):\n${frames.map((f) => `  File "${f.path}", line ${f.line} in ${f.function}\n`).join("")}\n`;
  let text = running.length > 0 ? stack("the event loop", running) : "";
  for (const site of sites.slice(1)) {
    const n = waiting[site.flag];
    if (n > 0) text += stack(n === 1 ? "an async call waits" : `${n} async calls wait`, [site]);
  }
  flags.fill(0);
  waiting.fill(0);
  writeSync(2, text);
}

// Start

const threads = /** @type {any} */ (require("worker_threads"));
const { isMainThread, parentPort } = threads;
const notable = new Set(send({ op: "hello", signal: STACK_SIGNAL_NUMBER, worker: !isMainThread }).split(" "));
const guesses = send({ op: "settings" }) === "guess";
if (!notable.has("") && !("__trial__" in globalThis)) {
  const names = { __trial__: flags, __trial_hit__: entryPoint(hit), __trial_raised__: entryPoint(raised), __trial_left__: entryPoint(left), __trial_wait__: wait };
  for (const [name, value] of Object.entries(names)) Object.defineProperty(globalThis, name, { value });
  // Programs send the text of functions to browsers and databases.
  const { toString: original } = Function.prototype;
  Function.prototype.toString = {
    /** @this {Function} @returns {string} */
    toString() {
      const text = original.call(this === Function.prototype.toString ? original : this);
      return text.includes("/*<*/") ? text.replace(/\/\*<\*\/.*?(\/\*>\*\/|$)/g, "") : text; // an arrow function ends within its last insertion
    },
  }.toString;
  process.on("uncaughtExceptionMonitor", entryPoint(uncaught));
  if (isMainThread) process.on(STACK_SIGNAL, () => entryPoint(printStacks)([]));
  watchCommonJS();
  watchWorkers();
  if (process.getBuiltinModule?.("node:sea")?.isSea()) leaveOut("the embedded script", "it is part of a single executable; run it with node");
  if (isMainThread || parentPort) watchModules(); // the thread of module.register reads modules for a thread with other flags
  else if (!hooksWork) leaveOut("ES module code after module.register", "that needs Node 24.16");
}
