// Makes the manual's picture of simrun play: npm run pictures
import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { launch, open } from './test/browser.mjs';

const root = join(import.meta.dirname, '../..'), out = join(root, 'docs/pictures'), dir = mkdtempSync(join(tmpdir(), 'pictures-'));
let browser, play;

/** A cluster that has just lost a broker. */
async function live() {
  play = spawn(join(dir, 'simrun'), ['play', '--no-open'], { cwd: root, stdio: ['ignore', 'pipe', 'inherit'] });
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

try {
  execFileSync('go', ['build', '-o', join(dir, 'simrun'), './cmd/simrun'], { cwd: root, stdio: 'inherit' });
  browser = await launch();
  await live();
} finally {
  play?.kill('SIGINT');
  await browser?.close();
  rmSync(dir, { recursive: true, force: true });
}
