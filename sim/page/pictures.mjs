// Makes the pictures of the manual: npm run pictures, or only some, as in npm run pictures service
import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { launch, open } from './test/browser.mjs';

const root = join(import.meta.dirname, '../..'), out = join(root, 'docs/pictures'), dir = mkdtempSync(join(tmpdir(), 'pictures-'));
const run = join(dir, 'run.html'), env = { ...process.env, PATH: dir + delimiter + process.env.PATH }; // the page names the command as it was started
let browser, play;

/** Takes a picture of the page of a command that fails, and so ends with status 1. */
async function failure(name, args, cwd, page, route = '', size = {}) {
  try {
    execFileSync('simrun', args, { cwd, env, stdio: 'pipe' });
  } catch (e) {
    if (e.status !== 1) throw e;
  }
  const timeline = await open(browser, pathToFileURL(page).href + route, size);
  await timeline.page.waitForSelector('html[data-ready]');
  await timeline.page.screenshot({ path: join(out, name + '.png') });
  await timeline.done();
}

/** The failure of a broker that the manual follows to its cause. */
const timeline = () => failure('timeline', ['replay', 'seeds/rep-01-truncates-to-its-high-watermark.plan', '--html', run], root, run);

/** The failure of the service in the first test in Python. */
function service() {
  writeFileSync(join(dir, 'billing.py'), /```python\n(.*?)```/s.exec(readFileSync(join(root, 'docs/start/python.md'), 'utf8'))[1]);
  execFileSync('python3', ['-m', 'venv', join(dir, 'venv')], { stdio: 'inherit' });
  execFileSync(join(dir, 'venv/bin/pip'), ['install', '-q', '-r', join(root, 'examples/programs/python/requirements.txt')], { stdio: 'inherit' });
  const args = ['try', '--in', 'orders', '--out', 'invoices', '--', 'venv/bin/python', 'billing.py'];
  return failure('service', args, dir, join(dir, 'simrun-try/situations.html'), '#?story=1', { width: 1220, height: 410 });
}

/** A cluster that has just lost a broker. */
async function live() {
  play = spawn('simrun', ['play', '--no-open'], { cwd: root, env, stdio: ['ignore', 'pipe', 'inherit'] });
  const address = await new Promise((found, failed) => {
    createInterface(play.stdout).on('line', (line) => {
      const url = /https?:\/\/\S+/.exec(line);
      if (url) found(url[0]);
    });
    play.on('exit', () => failed(new Error('simrun play has ended')));
  });
  const live = await open(browser, address);
  await live.page.waitForSelector('.broker');
  await live.page.waitForTimeout(3000); // so that there is something to see
  await live.page.locator('.broker', { has: live.page.locator('[data-pick="node n3"]') }).getByText('Kill').click();
  await live.page.waitForTimeout(1500);
  await live.page.screenshot({ path: join(out, 'live.png') });
  await live.done();
}

const pictures = { timeline, service, live }, wanted = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(pictures);
try {
  for (const name of wanted) if (!Object.hasOwn(pictures, name)) throw new Error(`there is no picture ${name}; the pictures are ${Object.keys(pictures)}`);
  mkdirSync(out, { recursive: true });
  const tags = wanted.includes('timeline') ? 'mutants' : '';
  execFileSync('go', ['build', '-tags', tags, '-o', join(dir, 'simrun'), './cmd/simrun'], { cwd: root, stdio: 'inherit' });
  browser = await launch();
  for (const name of wanted) await pictures[name]();
} finally {
  play?.kill('SIGINT');
  await browser?.close();
  rmSync(dir, { recursive: true, force: true });
}
