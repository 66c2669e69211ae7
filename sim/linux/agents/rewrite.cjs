// Puts the sites of agent.cjs into JavaScript. It only inserts text, and no line feed. A site stands behind the token before its
// statement, so the columns of a statement that begins a line stay as they are.
//
// The closures of a scope share the variables that any of them uses. So a site has no closure, and reads a variable of an outer
// function only if its own function does. Otherwise a timer that needs one variable would keep all others alive.
"use strict";

const { existsSync, readFileSync } = require("fs");
const { SourceMap, stripTypeScriptTypes } = require("module");
const { dirname, resolve } = require("path");

/** @typedef {import("./agent.cjs").Site} Site */
/** @typedef {import("./agent.cjs").Locate} Locate */

/** Node's own parser. */
const acorn = /** @type {any} */ ({});
{
  const { noDeprecation } = process;
  Reflect.set(process, "noDeprecation", true);
  const source = /** @type {any} */ (process).binding("natives")["internal/deps/acorn/acorn/dist/acorn"];
  Reflect.set(process, "noDeprecation", noDeprecation);
  require("vm").compileFunction(source, ["exports", "module"])(acorn, {});
}

/** Returns the source map of a file, with absolute paths, if it has one. @param {string} file @param {string} source */
function mapOf(file, source) {
  const url = /^\/\/# sourceMappingURL=(\S+)\s*$/.exec(source.slice(source.lastIndexOf("//# sourceMappingURL=")))?.[1] ?? "";
  const mapFile = url.startsWith("data:") ? file : resolve(dirname(file), url);
  if (!url || !existsSync(mapFile)) return undefined;
  try {
    const map = JSON.parse(String(mapFile === file ? Buffer.from(url.slice(url.indexOf(",") + 1), "base64") : readFileSync(mapFile)));
    const absolute = (/** @type {string?} */ name) => name && (/^\w+:/.test(name) ? name : resolve(dirname(mapFile), map.sourceRoot ?? "", name));
    return { folder: resolve(dirname(mapFile), map.sourceRoot ?? ""), payload: { ...map, sourceRoot: "", sources: map.sources?.map(absolute) } };
  } catch (error) {
    throw new SyntaxError(`its source map is invalid: ${/** @type {Error} */ (error).message}`);
  }
}

/** Returns what finds the user's line for a place in a file.
 * @param {string} file @param {ReturnType<typeof mapOf>} map @param {(path: string) => unknown} owns @returns {Locate} */
function locator(file, map, owns) {
  if (!map) return (line) => ({ path: file, line });
  /** @type {any} */
  let entries;
  return (line, column) => {
    try {
      entries ??= new SourceMap(map.payload);
    } catch {
      throw new SyntaxError("its source map is invalid");
    }
    const entry = entries.findEntry(line - 1, column - 1);
    if (entry.generatedLine !== line - 1 || !entry.originalSource) return undefined;
    const path = resolve(map.folder, entry.originalSource.replace(/^file:\/\/|^webpack:\/\/[^/]*\//, ""));
    return owns(path) ? { path, line: entry.originalLine + 1 } : undefined;
  };
}

const BASE64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/** Moves the columns in one line of a source map behind the inserted texts. A segment begins with its distance from the one
 * before, as a VLQ: five bits in each digit, the lowest first, and the sign in the lowest bit.
 * @param {string} segments @param {{column: number, length: number}[]} insertions */
function shifted(segments, insertions) {
  let [column, next] = [0, 0];
  return segments.replace(/(?<=^|,)[g-z0-9+/]*[A-Za-f]/g, (digits) => {
    let distance = [...digits].reduceRight((sum, digit) => 32 * sum + (BASE64.indexOf(digit) & 31), 0);
    if (distance & 1) return digits; // segments out of order
    column += distance / 2;
    for (; insertions[next]?.column <= column; next++) distance += 2 * insertions[next].length;
    let text = "";
    for (; distance >= 32; distance >>= 5) text += BASE64[32 + (distance & 31)];
    return text + BASE64[distance];
  });
}

/** Replaces the types by spaces, as Node does, so all positions stay. @param {string} source */
function withoutTypes(source) {
  const { emitWarning } = process;
  process.emitWarning = () => {}; // the function is experimental
  try {
    return stripTypeScriptTypes(source);
  } finally {
    process.emitWarning = emitWarning;
  }
}

const WITHOUT_CODE = /^(Import|ExportAll|Function)Declaration$|^(Empty|Block)Statement$/;
const JUMP = /^(Return|Break|Continue)Statement$/;
const NAME_FIELDS = new Set(["key", "property", "label"]);
const MOST_VARIABLES = 8;

/** @param {any} node */
const isFunction = (node) => /^(Arrow)?Function(Expression|Declaration)$/.test(node?.type);
/** @param {any} node */
const isStatement = (node) => /Statement$|Declaration$/.test(node.type);
/** @param {any} node @returns {any[]} */
const childrenOf = (node) => Object.values(node).flat().filter((child) => typeof (/** @type {any} */ (child)?.type) === "string");

/** Returns the variables of a pattern. @param {any} node @returns {string[]} */
function namesOf(node) {
  if (!node) return [];
  if (node.type === "Identifier") return [node.name];
  return (node.declarations ?? node.properties ?? node.elements ?? [node.id ?? node.left ?? node.argument ?? node.value]).flatMap(namesOf);
}

/** Returns the names that a function uses, and declares nowhere. @param {any} root */
function outerNames(root) {
  const [used, declared] = [new Set(), new Set()];
  for (const next = [root]; next.length > 0; ) {
    const node = next.pop();
    if (node.type === "Identifier") used.add(node.name);
    for (const name of [node.id, node.param, ...(node.params ?? [])].flatMap(namesOf)) declared.add(name);
    for (const [field, children] of Object.entries(node)) {
      const isVariable = node.computed || !NAME_FIELDS.has(field);
      if (isVariable) for (const child of childrenOf({ children })) next.push(child);
    }
  }
  for (const name of declared) used.delete(name);
  return used;
}

/** @param {any} node @returns {string} */
function dotted(node) {
  if (node.type === "MemberExpression" && !node.computed) return `${dotted(node.object)}.${node.property.name}`;
  return node.type === "ThisExpression" ? "this" : (node.name ?? "");
}

/** Returns the argument of a call that gets errors, as in p.catch(f), p.then(f, g) and x.on("error", f). @param {any} call */
function errorCallback(call) {
  const [method, [first, second]] = [call.callee.property?.name, call.arguments];
  if (method === "catch") return first;
  return method === "then" || (/^(on|once)$/.test(method) && /error|crash|^uncaught|^unhandled/i.test(first?.value ?? "")) ? second : undefined;
}

/** @param {string} source */
function parse(source) {
  /** @type {Map<number, number>} The end of the token before the one that starts at an offset. */
  const before = new Map();
  let end = 0;
  const onToken = (/** @type {any} */ token) => {
    before.set(token.start, end);
    end = token.end;
  };
  const options = { ecmaVersion: "latest", allowHashBang: true, locations: true, onToken };
  try {
    return { before, tree: acorn.parse(source, { ...options, sourceType: "module" }) };
  } catch {
    end = 0;
    return { before, tree: acorn.parse(source, { ...options, sourceType: "commonjs", allowReturnOutsideFunction: true }) };
  }
}

/** Returns the sites of a file, and what makes its new text after they have got their flags.
 * @param {string} file @param {string} source @param {(path: string) => unknown} owns @param {Set<string>} notable */
function rewrite(file, source, owns, notable) {
  const map = mapOf(file, source);
  const locate = locator(file, map, owns);
  const { tree, before } = parse(source);
  /** @type {Site[]} */
  const sites = [];
  /** @type {{at: number, text: () => string}[]} */
  const edits = [];
  /** The function around a node: its name, its variables so far, and what its statements must tell. */
  let scope = { name: "<module>", variables: /** @type {string[]} */ ([]), error: "", waits: true, inHandler: false };
  let moduleAwaits = false;
  /** The first line that a catch clause or a callback guards. @type {Map<any, number | undefined>} */
  const guarded = new Map();

  /** @param {number} at @param {() => string} text */
  const insert = (at, text) => edits.push({ at, text });
  const variables = () => {
    const names = [...new Set(scope.variables.slice().reverse())].slice(0, MOST_VARIABLES);
    // The parameters of a callback of kafkajs have the topic and the partition beside the message.
    return `[${names}${names.includes("topic") && names.includes("partition") ? ",{topic,partition}" : ""}]`;
  };

  /** Returns a statement that gives variables to the agent. Reading one that has no value yet is an error.
   * @param {string} name @param {Site} site @param {string} values @param {string} [error] */
  function tell(name, site, values, error) {
    const call = (/** @type {string} */ list) => `${name}(${site.flag},${list}${error ? `,${error}` : ""})`;
    const text = values === "[]" ? call(values) : `try{${call(values)}}catch{${call("[]")}}`;
    return error === undefined ? text : `try{${text}}catch{}`; // the error may be a stack overflow, which leaves no room for the call
  }

  /** Finds the notable calls and the awaits of a statement, without those of its inner statements. @param {any} node */
  function search(node, found = { calls: /** @type {string[]} */ ([]), awaits: false }) {
    const name = node.type === "MemberExpression" && !node.computed ? node.property.name : node.type === "CallExpression" && node.callee.name;
    if (name && notable.has(name.replaceAll("_", "").toLowerCase())) found.calls.push(dotted(node.callee ?? node));
    found.awaits ||= node.type === "AwaitExpression" || node.await === true || node.kind === "await using";
    for (const child of childrenOf(node)) {
      if (!isFunction(child) && child.type !== "ClassBody" && (!isStatement(child) || child === node.declaration)) search(child, found);
    }
    return found;
  }

  /** @param {any} node @param {Partial<Site>} [more] @returns {Site | undefined} */
  function addSite(node, more) {
    const place = locate(node.loc.start.line, node.loc.start.column + 1);
    if (!place) return undefined;
    sites.push({ ...place, function: scope.name, flag: 0, ...more });
    return Object.assign(/** @type {Site} */ (sites.at(-1)), more?.handler && { throws: /\bthrow\b/.test(source.slice(node.start, node.end)) });
  }

  /** Returns the statement that tests a flag. @param {Site} site @param {string} [error] */
  function probe(site, error) {
    const values = variables();
    return () => `if(__trial__[${site.flag}])${tell("__trial_hit__", site, values, error)}`;
  }

  /** @param {any} node @param {boolean} alone it is the body of another statement @param {string} [error] it begins a handler */
  function statement(node, alone, error) {
    const at = before.get(node.start) || node.start;
    // A compiler such as tsx puts all statements on one line.
    const beginsLine = /[\r\n]/.test(source.slice(at, node.start)) || (map && locate(node.loc.start.line, node.loc.start.column + 1)?.line !== sites.at(-1)?.line);
    const hasCode = !node.directive && !WITHOUT_CODE.test((node.declaration ?? node).type) && (node.type !== "ExportNamedDeclaration" || node.declaration);
    const { calls, awaits } = hasCode ? search(node) : { calls: [], awaits: false };
    const wanted = hasCode && (beginsLine || (alone && JUMP.test(node.type)) || calls.length > 0 || awaits || error !== undefined);
    const site = wanted ? addSite(node, { call: calls.join(" ").slice(0, 200) || undefined, handler: error !== undefined || undefined }) : undefined;
    /** @type {(() => string)[]} */
    const parts = site ? [probe(site, error)] : [];
    if (site && awaits && scope.waits) parts.push(() => `var __trial_at=__trial_wait__(__trial_at,${site.flag})`);
    moduleAwaits ||= Boolean(site) && awaits && scope.name === "<module>";
    if (scope.inHandler && JUMP.test(node.type)) parts.push(() => "__trial_done=1");
    if (parts.length > 0) insert(at, () => `${alone ? "{" : ";"}${parts.map((part) => part()).join(";")};`);
    visit(node);
    if (parts.length > 0 && alone) insert(node.end, () => "}");
  }

  /** @param {any[]} body @param {string} [error] */
  function block(body, error) {
    const known = scope.variables.length;
    for (const node of body) {
      statement(node, false, node === body[0] ? error : undefined);
      if (node.type === "VariableDeclaration" && scope.name !== "<module>") scope.variables.push(...namesOf(node));
    }
    scope.variables.length = known;
  }

  /** Reports whether a body means the same inside a try statement. @param {any} body */
  const canWrap = (body) => !body.body.some((/** @type {any} */ node) => node.directive || node.type === "FunctionDeclaration");

  /** A finally block tells that an error leaves a handler. A catch block would change the place that Node prints for it.
   * @param {any} node the catch clause or the callback @param {string} error */
  function handler(node, error) {
    const { body } = node;
    const site = body.body.some((/** @type {any} */ s) => s.directive) ? undefined : addSite(node, { handler: true, from: guarded.get(node) });
    const wraps = site && canWrap(body);
    const outer = scope.inHandler;
    if (site) {
      const test = probe(site, error);
      insert(body.start + 1, () => `${test()};${wraps ? "let __trial_done;try{" : ""}`);
    }
    scope.inHandler ||= Boolean(wraps);
    block(body.body);
    scope.inHandler = outer;
    if (site && wraps) insert(body.end - 1, () => `;__trial_done=1}finally{try{__trial_done||__trial_raised__(${site.flag})}catch{}}`);
  }

  /** @param {any} node @param {string} name @param {boolean} getsErrors */
  function define(node, name, getsErrors) {
    const [outer, { body, params }] = [scope, node];
    const first = params[0]?.name ?? "";
    const waits = node.async && body.type === "BlockStatement" && canWrap(body);
    const used = outer.variables.length > 0 ? outerNames(node) : new Set();
    scope = { name: node.id?.name ?? name, variables: outer.variables.filter((v) => used.has(v)).concat(params.flatMap(namesOf)), waits, inHandler: false,
      error: /^(err|error)$/.test(first) && !getsErrors ? first : "" };
    if (body.type !== "BlockStatement") {
      const call = search({ body }).calls.join(" ").slice(0, 200) || undefined;
      const site = call || getsErrors ? addSite(getsErrors ? node : body, { call, handler: getsErrors || undefined, from: guarded.get(node) }) : undefined;
      const test = site && probe(site, getsErrors ? first : "");
      let start = body.start;
      while (source[Number(before.get(start)) - 1] === "(") start = Number(before.get(start)) - 1;
      if (test) insert(start, () => `{${test()};return `);
      visit(body);
      if (test) insert(node.end, () => "}");
    } else {
      const end = waits ? addSite(node, { line: 0 }) : undefined;
      const values = variables();
      scope.waits = Boolean(end);
      if (end) insert(body.start + 1, () => "var __trial_at;try{");
      if (getsErrors) handler(node, first);
      else block(body.body);
      const rethrow = (/** @type {Site} */ site) => `catch(__trial_error){${tell("__trial_left__", site, values, "__trial_error")};throw __trial_error}`;
      if (end) insert(body.end - 1, () => `}${rethrow(end)}finally{__trial_wait__(__trial_at,0)}`);
    }
    scope = outer;
  }

  /** @param {any} node */
  function visit(node) {
    if (isFunction(node)) return define(node, "<anonymous>", false);
    if (node.type === "BlockStatement") return block(node.body);
    if (node.type === "StaticBlock") { // it is a closure, too
      const outer = scope;
      scope = { ...outer, variables: [], error: "" };
      block(node.body);
      scope = outer;
      return;
    }
    if (node.type === "SwitchCase") return block(node.consequent);
    const known = scope.variables.length;
    if (node.type === "CatchClause") {
      if (!node.param) insert(node.start + "catch".length, () => "(__trial_error)");
      handler(node, node.param ? (node.param.name ?? "") : "__trial_error");
      return;
    }
    if (node.type === "ForOfStatement" && node.left.declarations) scope.variables.push(...namesOf(node.left));
    const callback = node.type === "CallExpression" && errorCallback(node);
    if (callback || node.handler) guarded.set(callback || node.handler, locate(node.loc.start.line, node.loc.start.column + 1)?.line);
    for (const child of childrenOf(node)) {
      const error = scope.error && child === node.consequent && node.type === "IfStatement" && node.test.name === scope.error ? scope.error : undefined;
      if (isFunction(child)) define(child, node.key?.name ?? node.id?.name ?? "<anonymous>", child === callback);
      else if (child.type === "BlockStatement") block(child.body, error);
      else if (isStatement(child) && node.type !== "LabeledStatement" && [node.body, node.consequent, node.alternate].includes(child)) statement(child, true, error);
      else visit(child);
    }
    scope.variables.length = known;
  }

  block(tree.body);
  if (moduleAwaits) insert(tree.body.at(-1).end, () => ";__trial_wait__(__trial_at,0);");
  /** Returns the new text, and what finds the user's lines in it. If mapped code has moved, the text ends with a new source map. */
  function finish() {
    /** @type {{column: number, length: number}[][]} By line, from 0. */
    const moves = [];
    let [text, done, line, column] = ["", 0, 0, 0];
    for (const edit of edits.sort((a, b) => a.at - b.at)) {
      const [kept, inserted] = [source.slice(done, edit.at), `/*<*/${edit.text()}/*>*/`];
      text += kept + inserted;
      done = edit.at;
      if (!map?.payload.mappings) continue;
      const lines = kept.split(/\r\n?|[\n\u2028\u2029]/);
      line += lines.length - 1;
      column = (lines.length > 1 ? 0 : column) + lines[lines.length - 1].length;
      if (!/[\r\n]/.test(source[done])) (moves[line] ??= []).push({ column, length: inserted.length });
    }
    text += source.slice(done);
    if (!map || moves.length === 0) return { text, locate };
    const mappings = String(map.payload.mappings).split(";").map((segments, n) => (moves[n] ? shifted(segments, moves[n]) : segments));
    const payload = { ...map.payload, mappings: mappings.join(";") };
    text += `\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(JSON.stringify(payload)).toString("base64")}`;
    return { text, locate: locator(file, { ...map, payload }, owns) };
  }
  return { sites, finish };
}

module.exports = { rewrite, withoutTypes };
