// The timeline page in a browser: npm test
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { launch, open } from './browser.mjs';
import { markup, removedMember, write } from './fixture.mjs';

/** Opens a timeline and waits for its first picture. */
async function timeline(browser, address, options) {
  const tab = await open(browser, address, options), { page } = tab;
  await page.waitForFunction(() => document.documentElement.dataset.ready);
  const text = (selector) => page.locator(selector).innerText();
  return {
    ...tab, page, text,
    now: () => text('#panel .now'),
    /** The length of the stretch that is shown, in seconds. */
    span: () => page.evaluate(() => Number(document.documentElement.dataset.span) / 1e6),
    /** Waits until a text is in an element: pictures follow an act with the next frame. */
    has: (selector, wanted) => page.waitForFunction(([s, w]) => document.querySelector(s)?.textContent.includes(w), [selector, wanted]),
    press: async (key) => {
      await page.focus('#stage');
      await page.keyboard.press(key);
    },
  };
}

/** How many different colours a canvas has. */
const colours = (page, selector) => page.locator(selector).evaluate((c) => {
  const { data } = c.getContext('2d').getImageData(0, 0, c.width, c.height);
  return new Set(new Uint32Array(data.buffer)).size;
});

describe('timeline', () => {
  let browser, dir, address;
  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'timeline-'));
    address = write(dir, 'run.html', removedMember());
    browser = await launch();
  });
  after(async () => {
    await browser?.close();
    rmSync(dir, { recursive: true, force: true });
  });

  it('tells the cause without a click', async () => {
    const t = await timeline(browser, address);
    assert.match(await t.text('#verdict'), /fail: rule G5 commit from a removed member/);
    assert.match(await t.text('#headline'), /n3 accepted offset 17/);
    assert.match(await t.text('#steps li:last-child'), /accepts it[\s\S]*refused it with UNKNOWN_MEMBER_ID/);
    assert.equal(await t.now(), '10.577000 s');
    assert.match(await t.text('#members'), /w1\s+not a member, owns orders-0/);
    assert.match(await t.text('#requests .bad'), /w1 → n3 OffsetCommit/);
    assert.match(await t.text('#requests'), /answer after/);
    assert.doesNotMatch(await t.text('header'), /GRP-01/); // readers find the cause themselves
    assert.ok(await colours(t.page, '#lanes') > 20);
    // Names are text, never markup.
    await t.has('#table', 'that brokers logged');
    await t.page.fill('#find', markup);
    await t.has('#found', '1 of');
    assert.equal(await t.page.evaluate(() => window.markup), undefined);
    assert.equal(await t.page.locator('img').count(), 0);
    assert.equal(await t.text('#title'), markup);
    await t.done();
  });

  it('hides no lone first step, and keeps the keyboard where it is', async () => {
    const doc = removedMember(), { steps } = doc.story;
    steps.unshift(...Array(11 - steps.length).fill(steps[0]));
    const t = await timeline(browser, write(dir, 'steps.html', doc));
    assert.equal(await t.page.locator('#steps li:visible').count(), 11);
    await t.page.keyboard.press('1'); // without the focus on the lanes
    await t.has('#said', steps[0].text);
    await t.page.waitForFunction((at) => parseFloat(document.querySelector('#panel .now').textContent) === at / 1e6, steps[0].at);
    await t.page.locator('#requests .bad').press('Enter');
    await t.has('#panel .now', '10.57');
    await t.page.locator('#requests .bad:focus').waitFor();
    await t.done();
  });

  it('shows the output of each machine up to the cursor, as text', async () => {
    const doc = removedMember(), n = doc.nodes.findIndex((node) => node.name === 'w1');
    doc.output = [{ t: 7e6, n, s: '2026-01-01 00:00:07 ERROR ' + markup }, { t: 12e6, n, s: 'a later line' }];
    const t = await timeline(browser, write(dir, 'output.html', doc));
    assert.equal(await t.text('.output h2'), 'Output of w1');
    assert.equal(await t.text('.output .bad span'), 'ERROR ' + markup);
    assert.doesNotMatch(await t.text('.output'), /later/);
    await t.page.fill('#find', 'a later line');
    await t.page.press('#find', 'Enter');
    await t.has('.output', 'a later line');
    assert.equal(await t.page.locator('img').count(), 0);
    await t.done();
  });

  it('follows keys, links and the mouse', async () => {
    const t = await timeline(browser, address);
    await t.press('1');
    await t.has('#panel .now', '7.952000 s');
    await t.press('n');
    await t.has('#panel .now', '10.546000 s');
    await t.press('p');
    await t.has('#panel .now', '7.952000 s');
    await t.page.click('#also a');
    await t.has('#panel .now', '11.200000 s');
    const before = await t.span();
    await t.press('+');
    await t.page.waitForFunction((b) => Number(document.documentElement.dataset.span) < b * 1e6 * .7, before);
    await t.press('Home');
    await t.page.waitForFunction(() => Number(document.documentElement.dataset.span) > 14e6);
    await t.press('0');
    await t.page.waitForFunction((b) => Math.abs(Number(document.documentElement.dataset.span) - b * 1e6) < 10, before);
    await t.press('/');
    assert.equal(await t.page.evaluate(() => document.activeElement.id), 'find');
    const box = await t.page.locator('#stage').boundingBox(), x = box.x + 250, y = box.y + 120;
    await t.page.mouse.move(x, y);
    await t.page.waitForFunction(() => !document.querySelector('.held').textContent);
    const there = await t.now();
    await t.page.mouse.click(x, y);
    await t.has('.held', 'held');
    assert.equal(await t.now(), there);
    await t.page.keyboard.down('Control');
    await t.page.mouse.wheel(0, -300);
    await t.page.keyboard.up('Control');
    await t.page.waitForFunction((b) => Number(document.documentElement.dataset.span) < b * 1e6 * .6, before);
    await t.done();
  });

  it('finds records, offsets and words, and filters', async () => {
    const t = await timeline(browser, address);
    await t.page.fill('#find', 'orders-1@5');
    await t.has('#record', 'Record 1/12');
    await t.page.fill('#find', '1/7');
    await t.has('#record', 'at offset 3');
    await t.page.fill('#find', 'joingroup');
    await t.has('#panel .now', '10.551000 s');
    await t.page.fill('#find', 'no such thing');
    await t.has('#found', 'nothing found');
    await t.has('#table', 'w2 owns orders-1');
    await t.page.selectOption('#f-part', { label: 'orders-0' });
    await t.page.waitForFunction(() => !document.querySelector('#table').textContent.includes('w2 owns orders-1'));
    assert.match(await t.text('#table'), /w2 owns orders-0/);
    await t.done();
  });

  for (const [width, colorScheme] of [[1280, 'dark'], [390, 'light']]) {
    it(`fits ${width} pixels, ${colorScheme}`, async () => {
      const t = await timeline(browser, address, { width, colorScheme });
      assert.ok(await t.page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), 'it is wider than the window');
      const paper = await t.page.evaluate(() => getComputedStyle(document.documentElement).backgroundColor);
      assert.equal(paper, colorScheme === 'dark' ? 'rgb(21, 23, 26)' : 'rgb(252, 252, 250)');
      await t.page.click('#theme');
      assert.notEqual(await t.page.evaluate(() => getComputedStyle(document.documentElement).backgroundColor), paper);
      await t.done();
    });
  }

  it('opens a minute with 100,000 events in less than a second', async () => {
    const large = write(dir, 'large.html', removedMember({ records: 400, seconds: 60 })), t = await open(browser, 'about:blank');
    const devtools = await t.page.context().newCDPSession(t.page);
    // The processor time of the page: that of the clock depends on what else the machine does.
    await devtools.send('Performance.enable', { timeDomain: 'threadTicks' });
    await t.page.goto(large);
    await t.page.waitForFunction(() => document.documentElement.dataset.ready);
    const { metrics } = await devtools.send('Performance.getMetrics'), took = metrics.find((m) => m.name === 'TaskDuration').value;
    assert.match(await t.page.locator('#facts').innerText(), /11[0-9],[0-9]+ events/);
    assert.ok(took < 1, `${took} s`);
    assert.ok(statSync(fileURLToPath(large)).size < 3e6);
    await t.page.context().close();
  });
});
