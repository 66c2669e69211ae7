// The pages of real failures, compared with their text reports. tests/platforms/browsers makes the runs, and sets RUNS to their folder.
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { open } from '../browser.mjs';
import { shared } from '../shared.mjs';

const file = (pattern) => globSync(join(process.env.RUNS, pattern))[0] ?? assert.fail(`no run has written ${pattern}`);
const read = (name) => readFileSync(file(name), 'utf8');
const plain = (text) => text.replace(/\s+/g, ' ').replace(/^ ?✕ |\.? ?$/g, '');

/** The events of the first failure in a text report, as in "6.600 n2 lost power". simrun explain wraps its lines. */
function eventsIn(text) {
  const [block] = /^ +\d+\.\d{3}s {2}.*\n( +\d+\.\d{3}s {2}.*\n| {11}[^ ].*\n)*/m.exec(text);
  return block.split(/^(?= +\d+\.\d{3}s {2})/m).map((line) => plain(line.trim().replace(/s /, ' ')));
}

/** The same for the steps of a page. */
const stepsIn = async (page, selector) => (await page.locator(selector).evaluateAll((items) =>
  items.map((li) => li.querySelector('time, button').textContent.replace(' s', ' ') + li.querySelector('span').textContent.replace('✕ ', '')))).map(plain);

/** Notes the texts on the canvases, with their places. */
function watchCanvases() {
  const { fillText, clearRect } = CanvasRenderingContext2D.prototype;
  CanvasRenderingContext2D.prototype.clearRect = function (...args) {
    this.canvas.texts = [];
    clearRect.apply(this, args);
  };
  CanvasRenderingContext2D.prototype.fillText = function (text, x, y) {
    this.canvas.texts.push({ text, x, y });
    fillText.call(this, text, x, y);
  };
}

async function show(t, pattern, options) {
  const { page, done } = await open(await shared(), pathToFileURL(file(pattern)).href, { init: watchCanvases, ...options });
  t.after(done);
  await page.waitForSelector('html[data-ready]');
  return page;
}

const drawn = (frame) => frame.locator('#lanes').evaluate((canvas) => canvas.texts);
const draws = async (frame, pattern) => assert.match((await drawn(frame)).map((x) => x.text).join('\n'), pattern);
const cursor = async (frame) => (await frame.locator('#panel .now').innerText()).replace(/\d{3} s$/, '');
const shows = (frame, selector, hasText) => frame.locator(selector, { hasText }).first().waitFor();
const timeOf = (events, pattern) => events.find((e) => pattern.test(e)).split(' ')[0];

/** The times of the rows of the text table with a text. */
const rowTimes = async (page, text) => {
  await shows(page, '#table', 'The run as text');
  return (await page.locator('#table tr', { hasText: text }).locator('a').allTextContents()).map((at) => at.replace(/\d{3} s$/, ''));
};

test('a replay has the verdict of the terminal, and opens on the loss that simrun explain tells', async (t) => {
  const page = await show(t, 'replay/timeline.html'), events = eventsIn(read('replay/report.txt'));
  const [, verdict] = /^(fail: rule LOSS [a-z ]+) at/m.exec(read('replay/replay.txt'));
  assert.equal(await page.innerText('#verdict b'), '✕ ' + verdict);
  assert.equal(await page.innerText('#also'), '');
  assert.deepEqual(await stepsIn(page, '#steps li'), events);
  assert.equal(await cursor(page), timeOf(events, /became the leader/));
  assert.equal(await page.innerText('#replicas h2'), /became the leader of (t-\d)/.exec(events.join())[1]);
  await draws(page, /^power n\d$/m);
  await draws(page, /^and \d more faults/m);
  assert.doesNotMatch((await drawn(page)).map((x) => x.text).join(), /disk lost/);
});

test('a Go test has the events, the cause and the fault ends of its report', async (t) => {
  const page = await show(t, 'gotest/**/timeline.html'), text = read('gotest/report.txt'), events = eventsIn(text);
  assert.match(await page.innerText('#verdict'), /^✕ fail/);
  assert.deepEqual(await stepsIn(page, '#steps li'), events);
  assert.equal(plain(await page.innerText('#cause')), plain(/cause: .*/.exec(text)[0]));
  assert.equal(await cursor(page), timeOf(events, /became the leader/));
  assert.equal(await page.innerText('#replicas h2'), /became the leader of (orders-\d)/.exec(text)[1]);
  assert.deepEqual(await rowTimes(page, 'ends: hold heartbeat'), ['4.400']);
  const healed = (Math.floor(/([\d.]+)s n0 fault heal-all/.exec(read('gotest/**/*.trace'))[1] * 1e3 + 1e-6) / 1e3).toFixed(3);
  assert.deepEqual([await rowTimes(page, 'all faults end'), await rowTimes(page, 'ends: slowdisk n1')], [[healed], [healed]]);
  assert.equal(await page.locator('#requests .bad').count(), 0, 'no request is to blame');
  await page.fill('#find', 'lost');
  await shows(page, '#found', /^1 of \d\d/);
  await shows(page, '#record .bad', 'it is lost');

  const report = await show(t, 'gotest/**/situations.html');
  await report.click('#findings .open');
  await report.waitForSelector('.steps li');
  for (const more of await report.getByText(/^Show all \d+ events/).all()) if (await more.isVisible()) await more.click();
  assert.deepEqual(await stepsIn(report, '.steps li'), events);
});

test('the controls lead to the step and the record, in a small window too', async (t) => {
  const page = await show(t, 'replay/timeline.html', { width: 1024, height: 700 }), events = eventsIn(read('replay/report.txt'));
  const place = async () => {
    const { from, span } = await page.evaluate(() => ({ ...document.documentElement.dataset }));
    return [(await cursor(page) * 1e6 - from) / span, Number(span)];
  };
  for (const { text, x, y } of (await drawn(page)).filter(({ y }) => y === 27.5)) { // the numbers of the steps
    await page.click('#stage', { position: { x, y } });
    await shows(page, '#panel .now', events[text - 1].split(' ')[0]);
  }
  const [before, span] = await place();
  await page.click('[data-do=in]');
  await page.waitForFunction((was) => document.documentElement.dataset.span < was, span);
  assert.ok(Math.abs((await place())[0] - before) < .01 && Math.abs(before - .5) > .1, 'the cursor keeps its place');

  await page.focus('#next');
  const first = Number(/\d+/.exec(await page.innerText('#record .walk')));
  for (const n of [first + 1, first + 2]) {
    await page.keyboard.press('Enter');
    await shows(page, '#record .walk', `${n} of`);
  }
  const { y, height } = await page.locator('#record').boundingBox();
  assert.ok(y >= 0 && y + height <= 701, `the record is at ${y}`);
});

test('each failed scenario has its own run', async (t) => {
  const page = await show(t, 'try/simrun-try/situations.html'), text = read('try/report.txt'), frame = page.frameLocator('iframe');
  await page.click('#findings .open');
  await frame.locator('html[data-ready]').waitFor();
  assert.deepEqual(await stepsIn(page, '.steps li'), eventsIn(text));
  assert.match(await frame.locator('#requests .bad b').innerText(), / OffsetCommit$/);
  await frame.locator('#find').fill(/key ("[^"]+")/.exec(text)[1]);
  await shows(frame, '#record', /orders-\d@\d+/.exec(text)[0]);
  await shows(frame, '#record .bad', 'was lost');
  await page.locator('iframe').evaluate((e) => { e.style.width = '0'; }); // as during a screenshot of the whole page
  assert.ok((await page.screenshot({ fullPage: true })).length);

  await page.goBack();
  const rows = page.locator('.row:has(.failed)'), count = await rows.count();
  assert.ok(count > 1, 'several scenarios show the bug');
  for (let i = 0; i < count; i++) {
    await rows.nth(i).locator('.sign').click();
    const command = await rows.nth(i).locator('.command code').innerText(), fault = await rows.nth(i).locator('dd div').first().innerText();
    await rows.nth(i).getByText('Events and timeline').click();
    await frame.locator('html[data-ready]').waitFor();
    assert.equal(await page.innerText('#told .command code'), command);
    const steps = await stepsIn(page, '.steps li');
    assert.ok(steps.includes(fault.replace(' s ', ' FAULT: ')), `${fault} is not among ${steps}`);
    assert.equal(await cursor(frame), (await stepsIn(page, '.steps .act'))[0].split(' ')[0]);
    await page.goBack();
  }
});

test('a history that is not linearizable shows its conflict and its fault, and no Kafka', async (t) => {
  const page = await show(t, 'store/simrun-try/situations.html'), text = read('store/report.txt'), events = eventsIn(text), frame = page.frameLocator('iframe');
  assert.match(await page.innerText('#result'), /FAIL/);
  await page.click('#findings .open');
  await frame.locator('html[data-ready]').waitFor();
  assert.deepEqual(await stepsIn(page, '.steps li'), events);
  assert.deepEqual((await page.locator('.field').allTextContents()).map(plain), text.match(/^(expected|actual): .*/gm).map(plain));
  const operations = events.filter((e) => /: (read|write|cas) /.test(e));
  assert.deepEqual((await frame.locator('#requests time').allTextContents()).map(parseFloat), operations.map(parseFloat));
  await draws(frame, /^client-1: read .* returned/m);
  await draws(frame, /^(cut|clog|slow) /m);
  assert.doesNotMatch((await drawn(frame)).map((x) => x.text).join(' ') + await frame.locator('main').innerText(), /Broker|unused|reader|\bn1\b/);
});
