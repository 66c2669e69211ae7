// Opens pages in the Chromium of the machine.
import assert from 'node:assert/strict';
import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium } from 'playwright-core';

/** The path of Chromium: from the environment, or the first one on PATH. */
export function findChromium() {
  if (process.env.CHROMIUM) return process.env.CHROMIUM;
  for (const name of ['chromium', 'chromium-browser', 'google-chrome', 'chrome']) {
    for (const dir of (process.env.PATH ?? '').split(delimiter)) {
      try {
        accessSync(join(dir, name), constants.X_OK);
        return join(dir, name);
      } catch { /* not there */ }
    }
  }
  throw new Error('no Chromium on PATH; CHROMIUM=/path/to/it names one');
}

export const launch = () => chromium.launch({
  executablePath: findChromium(),
  chromiumSandbox: process.getuid?.() !== 0, // Chromium has no sandbox for root
  args: ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync'],
});

/**
 * Opens an address in a page of its own. The test fails if the page throws, or if it loads anything from elsewhere.
 * init runs before its scripts. more are options of the page, such as colorScheme.
 */
export async function open(browser, address, { width = 1280, height = 800, init, ...more } = {}) {
  const context = await browser.newContext({ viewport: { width, height }, ...more }), page = await context.newPage(), wrong = [];
  page.setDefaultTimeout(60_000); // the machine may be busy
  page.on('pageerror', (e) => wrong.push(e.stack));
  page.on('request', (r) => { if (new URL(r.url()).origin !== new URL(address).origin) wrong.push('loads ' + r.url()); });
  if (init) await page.addInitScript(init);
  await page.goto(address);
  return {
    page,
    async done() {
      await context.close();
      assert.deepEqual(wrong, []);
    },
  };
}
