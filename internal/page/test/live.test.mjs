// The live page in a browser, with a mock session in a worker. Run: npm test
// LIVE=http://127.0.0.1:4000/ tests a real session instead: simrun play, or the static site.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { open as openPage } from './browser.mjs';
import { scenes, serve } from './live/serve.mjs';
import { shared } from './shared.mjs';

/** Opens the page with a scene. */
async function open(t, { scene = scenes.small, path = '', ...view } = {}) {
  const session = process.env.LIVE ? { url: process.env.LIVE, close() {} } : await serve(scene, { every: 100 });
  const { page, done } = await openPage(await shared(), session.url + path, view);
  t.after(async () => {
    await done();
    session.close();
  });
  await page.waitForSelector('.broker');
  return { page, session };
}

test('the mouse and the keyboard control a session', async (t) => {
  const { page } = await open(t, { path: process.env.LIVE ? '' : 'worker.html' });
  const broker = (name) => page.locator('.broker', { has: page.locator(`[data-pick="node ${name}"]`) });
  const held = (text) => page.locator('.held', { hasText: text }).waitFor();
  await broker('n3').getByText('Kill').click();
  await broker('n3').getByText(/^down for/).waitFor();
  await page.getByRole('heading', { level: 1, name: /n3 is down/ }).waitFor();

  await page.keyboard.press('2');
  await page.keyboard.press('p');
  await broker('n2').getByText(/^paused for/).waitFor();
  await page.keyboard.press('p');
  await broker('n2').getByText(/^up/).waitFor();
  await page.keyboard.press('Escape');

  await page.fill('[name=key]', 'a key');
  await page.fill('[name=value]', 'say "hello" = 1 \\ \u{1f600}');
  await page.keyboard.press('Enter');
  await page.getByText(/^Key a key went to orders-\d, offset \d+/).waitFor();
  await page.fill('#action input', 'explode n1');
  await page.keyboard.press('Enter');
  await page.getByRole('alert').getByText(/unknown action "explode"; known are/).waitFor();

  // Back to an earlier instant, and on from there.
  const strip = await page.locator('#strip').boundingBox(), y = strip.y + 15;
  await page.mouse.move(strip.x + strip.width - 2, y);
  await page.mouse.down();
  await page.mouse.move(strip.x + strip.width / 4, y);
  await held('as it was seen');
  await page.mouse.up();
  await held('went back, paused');
  const [at, end] = await page.$eval('#strip', (e) => [Number(e.ariaValueNow), Number(e.ariaValueMax)]);
  assert.ok(at > end * .15 && at < end * .35, `at ${at} of ${end}`);
  await page.locator('#strip').press('End');
  await page.keyboard.press('Space');
  await held('live');
});

const mocked = process.env.LIVE ? test.skip : test;

mocked('names are text, never markup', async (t) => {
  const { page } = await open(t, { scene: scenes.names });
  await page.getByText('<b>orders</b>-0', { exact: true }).first().waitFor();
  await page.getByRole('button', { name: 'Stories' }).click();
  await page.getByRole('button', { name: '<img src=x onerror=alert(1)>' }).click();
  await page.getByText('Is <b>this</b> text?').first().waitFor();
  assert.equal(await page.locator('img, #map b b, #question b b').count(), 0);
});

mocked('ten brokers and twenty partitions fit a desktop and a phone', async (t) => {
  const { page } = await open(t, { scene: scenes.large, colorScheme: 'dark' });
  await page.keyboard.press('Space');
  assert.ok(await page.evaluate(() => document.documentElement.classList.contains('dark')));
  await page.locator('#table summary').click();
  assert.equal(await page.locator('#table table').first().locator('tbody tr').count(), 10);
  for (const width of [1280, 390]) {
    await page.setViewportSize({ width, height: 800 });
    await page.waitForFunction((w) => document.querySelector('#map').clientWidth <= w, width);
    const found = await page.evaluate(() => [document.querySelectorAll('.broker').length, document.querySelectorAll('.head').length, document.documentElement.scrollWidth]);
    assert.deepEqual(found, [10, 20, width], 'brokers, partitions, and the width of the page');
  }
});
