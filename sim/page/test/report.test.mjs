// The report page in a browser: npm test
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, it } from 'node:test';
import { launch, open } from './browser.mjs';
import { built, markup, pack, removedMember, write } from './fixture.mjs';

/** A text of a user, with markup and a path that fits into no line. */
const text = `${markup}</script> /${'folder/'.repeat(30)}main.go`;

/** @type {(file: string, line: number) => import('../src/timeline/model.ts').Excerpt} */
const excerpt = (file, line) => ({ title: `${file}:${line}`, file, line, first: line - 3, lines: [-3, -2, -1, 0, 1, 2, 3].map((by) => by ? `line ${line + by}` : text) });
const code = [{ text: markup, excerpts: [excerpt('pay.go', 22), excerpt('db.go', 22), excerpt('pay.go', 10), excerpt('pay.go', 90)] },
  { text: 'it was caught', excerpts: [excerpt('pay.go', 16), excerpt('pay.go', 22), excerpt('a.go', 9), excerpt('b.go', 9)] }];

/** @type {(name: string, state: string, more?: object) => import('../src/report/model.ts').Row} */
const row = (name, state, more) => ({ name: `stored ${name}`, title: name, state, family: 'pairs', sentence: text, planned: text, command: `simrun try --situations '${name}'`, ...more });
const run = removedMember(), labelled = [{ label: 'Label', text }];

/** @type {import('../src/report/model.ts').Doc} */
const report = {
  head: { title: text, verdict: 'fail', words: 'FAIL', headline: text, shortfalls: [text] },
  promises: [{ text, state: 'failed', checked: '9 records checked' }],
  unit: 'scenario', unnamed: 2, viewer: built('timeline'), notes: labelled,
  rows: [row('kill app', 'passed', { standstill: 40e6, family: 'replica-ends', service: text, fault: 'kill', step: markup }), row(text, 'passed', { standstill: 10e6 }),
    row('pause app', 'failed'), row('tombstone', 'warned'), row('stop db', 'accepted'), row('cut db', 'unreached'), row('kill db', 'cut'), row('kill all', 'unselected')],
  stories: [{ warning: true, headline: text, rows: ['stored tombstone'], steps: Array.from({ length: 20 }, (_, at) => ({ at, text, wrong: at === 10 })), timeline: `</script>${markup}` },
    { headline: text, rows: ['stored pause app'], cause: text, should: text, facts: [text], code, texts: labelled, commands: labelled, timeline: pack(run) }],
  accepted: [{ mistake: 'lost', place: 'charge in pay.go', reason: text, runs: 1, rows: ['stored stop db'], newRows: ['stored stop db'], records: 7, steps: [{ at: 1, text }] },
    { mistake: 'app crashes', reason: text, runs: 0 }],
  code: { lines: 9, linesRun: 7, handlers: 3, handlersRun: 1, neverRun: [excerpt('pay.go', 40), { title: 'Gone.java:3', line: 0, first: 0 }] },
  services: [{ name: text, in: labelled, out: labelled }],
};

const dir = mkdtempSync(join(tmpdir(), 'report-')), address = write(dir, 'report.html', report, 'report');
/** @type {import('playwright-core').Browser} */
let browser;
before(async () => { browser = await launch(); });
after(async () => {
  await browser.close();
  rmSync(dir, { recursive: true, force: true });
});

/** @type {(page: import('playwright-core').Page, ...names: string[]) => Promise<unknown>} */
const lists = (page, ...names) => page.waitForFunction((want) => [...document.querySelectorAll('.row b')].map((b) => b.textContent).join() === want, names.join());

it('has counts that add up, and filters its situations', async () => {
  const { page, done } = await open(browser, address);
  await page.getByText('charge in pay.go').waitFor();
  assert.deepEqual(await page.locator('#counts a').allTextContents(), ['9 scenarios', '2 passed', '1 failed', '1 warned', '1 accepted', '1 not reached', '3 out of time budget']);
  await page.fill('#search', 'KILL');
  await lists(page, 'kill app', 'kill db');
  await page.selectOption('#family', 'pairs');
  await page.reload();
  await lists(page, 'kill db');
  await page.click('.row summary');
  assert.equal(await page.innerText('.command code'), "simrun try --situations 'kill db'");
  await page.click('[data-state=warned]');
  await lists(page, 'tombstone');
  await page.goBack();
  await page.getByText('1 other scenario').click();
  await lists(page, 'kill all');
  await done();
});

it('marks what is new beside a baseline, and folds the entries that did not occur', async () => {
  const { page, done } = await open(browser, address);
  await page.getByText('New failure').waitFor();
  assert.deepEqual(await page.locator('.row:has(.new) b').allTextContents(), ['pause app', 'tombstone', 'stop db']);
  await page.getByText('Event history of one record').click();
  const shown = await page.innerText('#findings');
  assert.ok(shown.includes('7 records in 1 run') && !shown.includes('app crashes'), shown);
  assert.ok((await page.innerText('.steps')).includes(markup));
  await done();
});

it('opens the story and the timeline of a failure', async () => {
  const { page, done } = await open(browser, address), frame = page.frameLocator('iframe');
  await page.locator('.row').getByText('pause app').click();
  await frame.locator('html[data-ready]').waitFor();
  assert.deepEqual(await page.locator('.field b').allTextContents(), ['cause:', 'fix:']);
  await page.click('.steps li:first-child button');
  await frame.locator('#panel .now', { hasText: '7.952' }).waitFor();
  await frame.getByText('The timeline as text').click();
  await frame.locator('#table a[href^="#t=10.577"]').first().click();
  await frame.locator('#panel .now', { hasText: '10.577' }).waitFor();
  await page.click('#theme');
  await frame.locator('html.dark').waitFor();
  await page.goBack();
  await page.waitForSelector('#counts');
  await done();
});

it('shortens a long story, and keeps its wrong act', async () => {
  const { page, done } = await open(browser, address + '#?story=2');
  await page.waitForSelector('.steps .act');
  assert.equal(await page.locator('.steps .sign').count(), 11);
  await page.getByText('Show all 20 events').first().click();
  assert.equal(await page.locator('.steps .sign').count(), 20);
  await done();
});

it('draws standstills to scale, and marks the handlers that never ran', async () => {
  const { page, done } = await open(browser, address + '#?tab=standstill');
  await page.waitForSelector('#chart');
  const [long, short] = await page.locator('.plot i').evaluateAll((bars) => bars.map((bar) => bar.clientWidth));
  assert.equal(Math.round(10 * long / short), 40);
  await page.click('#chart a');
  assert.equal(await page.innerText('.row[open] b'), 'kill app');
  await page.getByText('Untested error handlers').click();
  assert.equal(await page.getAttribute('#handlers mark', 'data-line'), '40');
  assert.deepEqual(await page.locator('#handlers figcaption').allTextContents(), ['pay.go:40', 'Gone.java:3']);
  await done();
});

for (const options of [{ width: 1280, colorScheme: 'light' }, { width: 360, colorScheme: 'dark' }]) {
  it(`keeps text as text, loads nothing, and fits into ${options.width} pixels`, async () => {
    const { page, done } = await open(browser, address, options), loaded = [];
    page.on('request', (r) => loaded.push(r.url()));
    page.on('console', (m) => loaded.push(m.text())); // a request that the policy of the page has blocked
    const views = { 'row=stored+kill+app': '.command', 'tab=standstill': '#chart', 'tab=handlers': '#handlers', 'tab=services': '.map', 'tab=notes': '#notes', 'story=2': '#story:not(:has(iframe))', 'story=1': 'iframe' };
    for (const [route, selector] of Object.entries(views)) {
      await page.goto(`${address}#?${route}`);
      await page.waitForSelector(selector);
      assert.ok((await page.innerText('#tab, #story')).includes(markup), route);
      for (const frame of page.frames()) {
        await frame.waitForSelector('html[data-ready]');
        assert.deepEqual(await frame.evaluate(() => [document.images.length, document.documentElement.scrollWidth <= innerWidth]), [0, true], route);
      }
    }
    assert.deepEqual(loaded, []);
    assert.equal(await page.locator('html.dark').count(), Number(options.colorScheme === 'dark'));
    await done();
  });
}

it('merges the excerpts of each sentence and wraps a long path, so a timeline begins on its first screen', async () => {
  const doc = { ...removedMember(), code };
  doc.story.steps[0].text = text;
  const { page, done } = await open(browser, write(dir, 'timeline.html', doc));
  await page.waitForSelector('html[data-ready]');
  assert.ok((await page.locator('#stage').boundingBox()).y < 650);
  assert.ok(await page.locator('#steps a').first().evaluate((step) => step.scrollWidth <= step.clientWidth));
  const first = page.locator('#code .fact:has-text("it was caught") + figure');
  assert.equal(await first.locator('[data-line]').count(), 13);
  assert.deepEqual(await first.locator('mark').evaluateAll((marks) => marks.map((m) => m.dataset.line)), ['16', '22']);
  await page.getByText('Show 5 more excerpts').click();
  assert.equal(await page.locator('#code figure').count(), 7);
  await done();
});
