// Makes the pictures of the manual: npm run pictures
import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { launch, open } from './test/browser.mjs';

const root = join(import.meta.dirname, '../..'), out = join(root, 'docs/pictures'), dir = mkdtempSync(join(tmpdir(), 'pictures-'));
const run = join(dir, 'run.html'), env = { ...process.env, PATH: dir + delimiter + process.env.PATH }; // the page names the command as it was started
let browser, play;
try {
  mkdirSync(out, { recursive: true });
  execFileSync('go', ['build', '-tags', 'mutants', '-o', join(dir, 'simrun'), './cmd/simrun'], { cwd: root, stdio: 'inherit' });
  browser = await launch();

  // The failure that the guide to failures follows to its cause. The command ends with status 1, as the run fails.
  try {
    execFileSync('simrun', ['replay', 'seeds/rep-01-truncates-to-its-high-watermark.plan', '--html', run], { cwd: root, env, stdio: 'pipe' });
  } catch (e) {
    if (e.status !== 1) throw e;
  }
  const timeline = await open(browser, pathToFileURL(run).href);
  await timeline.page.waitForSelector('html[data-ready]');
  await timeline.page.screenshot({ path: join(out, 'timeline.png') });
  await timeline.done();

  // A cluster that has just lost a broker.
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
} finally {
  play?.kill('SIGINT');
  await browser?.close();
  rmSync(dir, { recursive: true, force: true });
}
