// Builds the pages into dist: each becomes one HTML file with its script and its styles inside.
//
//   node build.mjs [--out DIR]
//   node build.mjs --watch       builds again after every change
//
// Beside each page is the hash of its sources. A Go test compares it, so that nobody needs Node to
// notice that dist is out of date.
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, watch, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';

const pages = ['report', 'timeline', 'live', 'cluster'];
/** What every page depends on, beside its own folder. */
const shared = ['src/lib', 'build.mjs', 'package-lock.json', 'tsconfig.json'];

const here = import.meta.dirname;
const flag = process.argv.indexOf('--out');
const out = flag < 0 ? join(here, 'dist') : process.argv[flag + 1];
mkdirSync(out, { recursive: true });

if (process.argv.includes('--watch')) {
  let soon;
  watch(join(here, 'src'), { recursive: true }, () => {
    clearTimeout(soon);
    soon = setTimeout(() => buildAll().then(() => console.log('built'), () => {}), 50); // esbuild has shown the error
  });
}
await buildAll();

async function buildAll() {
  for (const page of pages) await buildPage(page);
}

async function buildPage(page) {
  const built = await build({
    absWorkingDir: here,
    entryPoints: [`src/${page}/main.ts`],
    outdir: 'dist',
    bundle: true,
    write: false,
    minify: true,
    lineLimit: 160,
    charset: 'utf8',
    legalComments: 'none',
    format: 'esm',
    metafile: true,
    target: ['chrome109', 'firefox115', 'safari16.4'],
  });
  const part = (end) => built.outputFiles.find((f) => f.path.endsWith(end))?.text.trim() ?? '';
  const html = readFileSync(join(here, `src/${page}/page.html`), 'utf8');
  // The replacement is a function because a string would give "$&" in the code a meaning.
  writeFileSync(join(out, `${page}.html`), html.replace('/*CSS*/', () => part('.css')).replace('/*JS*/', () => part('.js')) + licenses(built.metafile));
  writeFileSync(join(out, `${page}.sources`), sourcesOf(page) + '\n');
}

/** The licenses of the libraries in a page, which ask for a copy. */
function licenses(metafile) {
  const libraries = new Set(Object.keys(metafile.inputs).map((p) => /^node_modules\/(@[^/]+\/)?[^/]+/.exec(p)?.[0]).filter(Boolean));
  return [...libraries].sort().map((dir) => {
    const file = readdirSync(join(here, dir)).find((name) => /^licen[cs]e/i.test(name));
    return `<!-- ${dir.replace('node_modules/', '')}\n\n${readFileSync(join(here, dir, file), 'utf8').trim()}\n-->\n`;
  }).join('');
}

/** The hash of the names and contents of all files that a page is built from. page.go computes the same. */
function sourcesOf(page) {
  const hash = createHash('sha256');
  for (const path of [...shared, `src/${page}`].flatMap(files).sort()) {
    hash.update(path + '\0').update(readFileSync(join(here, path))).update('\0');
  }
  return hash.digest('hex');
}

function files(path) {
  if (/\.\w+$/.test(path)) return [path];
  return readdirSync(join(here, path), { withFileTypes: true }).flatMap((e) => files(`${path}/${e.name}`));
}
