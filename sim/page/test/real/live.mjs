// The live page in a browser. tests/platforms/browsers sets LIVE to the address of simrun play, or of the static site.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { act, open, pick, shows, table, timelineOf } from './live-page.mjs';
import { large } from './plans.mjs';

test('the mouse and the keyboard control a session', async (t) => {
  const page = await open(t, 'story=cluster&at=2s');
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
  await act(page, 'explode n1');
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

test('a group has the members and owners of its coordinator, as the timeline of the session does', async (t) => {
  const page = await open(t, 'story=cluster&at=3s&paused');
  await pick(page, 'member billing-2');
  await page.getByText('Stall heartbeats').click();
  await page.waitForURL(/hold/);
  await page.goto(page.url().replace('at=3s', 'at=14s'));
  await shows(page, '#panel section', '14.000 s paused');
  const members = await table(page, 'Consumer group billing: stable');
  assert.deepEqual(members.map((m) => [m[0], m[1], m[2].replace(/, \d behind/g, '')]),
    [['billing-1', 'up', 'orders-0; orders-1; orders-2; payments-0'], ['billing-2', 'up, not in the group', 'no partition']]);
  assert.doesNotMatch(await page.innerText('h1'), /rebalances/);

  const [, generation] = /generation (\d+)/.exec(await page.innerText('.name.group')), tab = await timelineOf(page);
  const events = await tab.locator('#table table').first().locator('tbody tr').evaluateAll((rows) => rows.map((r) => [parseFloat(r.cells[0].textContent), r.cells[2].textContent]));
  assert.equal(events.findLast(([at, text]) => at <= 14 && text.startsWith('billing: generation'))[1], `billing: generation ${generation} with billing-1`);
  assert.ok(events.some(([at, text]) => at <= 14 && text === 'billing-2 no longer owns orders-2'));
  assert.deepEqual(events.filter(([at, text]) => at > 14 !== text.endsWith('(after the end)')), []);
});

test('the lesson on acks shows what each producer has lost, and copies or changes a producer', async (t) => {
  const page = await open(t, 'story=acks&at=30s&paused'), [clicks, logs, orders] = await table(page, 'Producers');
  assert.deepEqual([clicks[3], clicks[4] > 0, logs[4] > 0, orders[4]], ['–', true, true, '0']);
  const tab = await timelineOf(page), lost = await tab.locator('#table table', { hasText: 'Lost offsets' }).locator('tbody tr td:nth-child(5)').allTextContents();
  assert.deepEqual(lost, [clicks[4], logs[4], orders[4]], 'the final read');
  const [ofClicks] = await tab.locator('#table table', { hasText: 'Lost offsets' }).locator('tbody tr').allInnerTexts();
  assert.match(ofClicks, /^clicks\tevents-0\t300\t0\t\d+\t\d+ to \d+$/, 'acks=0 has no acknowledgements');
  assert.deepEqual(await page.locator('#strip text:not(.soft)').allTextContents(), await page.locator('#strip title', { hasText: 'power' }).allTextContents());

  await page.goto(`${process.env.LIVE}#story=cluster&at=2s&paused`);
  await pick(page, 'producer shop');
  await page.getByRole('group', { name: 'Add one with' }).getByText('acks=1').click();
  await shows(page, '#details', /shop-1.*Writes toorders.*keys=anna.*acks=1/);
  await pick(page, 'producer desk');
  await page.getByRole('group', { name: 'Change to' }).getByText('acks=0').click();
  await shows(page, '#details', /desk-1.*Writes topayments.*acks=0/);
  await shows(page, '.lines', 'close desk');
});

test('a reload, a shared address and a saved plan restore the session', async (t) => {
  const page = await open(t, 'story=acks&at=4s&paused');
  await page.getByText('Unplug all brokers').click();
  await shows(page, 'h1', 'no partition has a leader');
  await page.waitForURL(/power/);
  const address = page.url(), before = await table(page, 'Partitions');
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Save the plan').click()]);
  await page.reload();
  await shows(page, 'h1', 'no partition has a leader');
  await shows(page, '#facts', 'acks=0, 1 and all');
  assert.deepEqual([page.url(), await table(page, 'Partitions')], [address, before]);

  await page.goto(`${process.env.LIVE}#story=cluster`);
  await shows(page, '#facts', 'A running cluster');
  await page.setInputFiles('input[type=file]', await download.path());
  await shows(page, 'h1', 'no partition has a leader');
  await page.goto(`${process.env.LIVE}#story=none`);
  await shows(page, '#problem', 'there is no story none');
});

test('a double click acts once, Undo restores a changed producer, and the keyboard keeps its place', async (t) => {
  const page = await open(t, 'story=cluster&do=1.5s+set+shop+rate=0&at=2s&paused'), focused = (selector) => page.locator(`${selector}:focus`).waitFor();
  await page.locator('[data-do="kill n3"]').dblclick({ delay: 100 });
  await focused('[data-do="start n3"]');
  await pick(page, 'producer shop');
  await focused('#details');
  await page.getByRole('group', { name: 'Change to' }).getByText('acks=0').dblclick();
  await shows(page, '.lines', /kill n3.*close shop.*producer shop-1 topic=orders rate=0[^:]*$/);
  assert.equal(await page.innerText('#problem'), '');
  await page.keyboard.press('Escape');
  await focused('[data-pick="producer shop"]');
  await page.getByRole('button', { name: 'Undo' }).click();
  await page.waitForURL(/kill\+n3&at=2s&paused$/);
  await page.locator('.skip').press('Enter');
  await focused('#table summary');
  assert.match(page.url(), /kill\+n3&at=2s&paused$/);
});

test('an action is in the address at once, and another tab does not erase it', async (t) => {
  const page = await open(t, 'story=cluster&at=2s');
  await page.locator('[data-do="kill n3"]').click();
  await shows(page, 'h1', 'n3 is down');
  assert.match(page.url(), /kill\+n3/);
  if (await page.locator('html[data-worker]').count()) return; // each tab has its own session
  await open(t, 'story=cluster&at=1s&paused');
  await page.getByRole('alert').getByText('Restore it').click();
  await shows(page, 'h1', 'n3 is down');
});

test('no consumer reads from a broker that is down', async (t) => {
  const page = await open(t, 'story=nearest-replica&at=5s');
  const [, near] = /reads from (n\d)/.exec(await page.locator('.share', { hasText: 'reads from' }).first().innerText());
  await page.click('#pause');
  await page.locator(`[data-do="power ${near}"]`).click();
  await shows(page, 'h1', `${near} is down`);
  assert.equal(await page.locator('.share', { hasText: `reads from ${near}` }).count(), 0);
});

test('a mistyped fault gets an error, and keys are text', async (t) => {
  const page = await open(t, 'story=cluster&at=2s');
  for (const [line, error] of [['hold heartbeet from n2 for 5s', 'heartbeet'], ['kill n1 fro 5s', 'for example'], ['start n1', 'runs already']]) {
    await act(page, line);
    await shows(page, '#problem', error);
  }
  await act(page, await page.getAttribute('#action input', 'placeholder'));
  await shows(page, '.broker', 'slowdisk');
  assert.equal(await page.innerText('#problem'), '');
  await page.fill('[name=key]', '<img src=x>\u202e');
  await page.keyboard.press('Enter');
  await shows(page, '#sent', /^Key <img src=x>\\u202e went to .* is committed/);
  assert.equal(await page.locator('img').count(), 0);
});

test('ten brokers and twenty partitions fit a desktop and a phone', async (t) => {
  const page = await open(t, large + '&at=3s&paused', { colorScheme: 'dark' });
  assert.ok(await page.evaluate(() => document.documentElement.classList.contains('dark')));
  assert.equal((await table(page, 'Brokers')).length, 10);
  for (const width of [1280, 390]) {
    await page.setViewportSize({ width, height: 800 });
    await page.waitForFunction((w) => document.querySelector('#map').clientWidth <= w, width);
    const found = await page.evaluate(() => [document.querySelectorAll('.broker').length, document.querySelectorAll('.head').length, document.documentElement.scrollWidth]);
    assert.deepEqual(found, [10, 20, width], 'brokers, partitions, and the width of the page');
  }
});
