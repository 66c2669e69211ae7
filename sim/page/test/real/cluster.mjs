// The page of simrun serve in a browser, with a real cluster.
// tests/platforms/browsers starts the cluster, writes its data and sets CLUSTER to the address of the page.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { open } from '../browser.mjs';
import { shared } from '../shared.mjs';

const markup = '<img src=x onerror=alert(1)>';

describe('the page of simrun serve', () => {
  let tab, page;
  before(async () => {
    tab = await open(await shared(), process.env.CLUSTER, { colorScheme: 'dark' });
    page = tab.page;
  });
  after(() => tab?.done());

  const click = (selector) => page.locator(selector).first().dispatchEvent('click');
  const shows = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor();

  test('a group leads to its records, and all of them are text', async () => {
    await shows('#groups', markup);
    await click('#groups a');
    await shows('#positions tbody tr', /orders-0.*52520/);
    await click('#positions a');
    await shows('#list tbody tr:last-child th', /^5$/);
    await click('#records button:text-is("Oldest")');
    await shows('#list tbody tr:last-child', /^0.*binary, 2 B00 ff/);
    await click('#list tbody tr:last-child');
    await shows('.whole-record pre', markup);
    await shows('.whole-record dd', 'null');
    assert.equal(await page.locator('img').count(), 0);
    await page.setViewportSize({ width: 360, height: 700 });
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360);
  });

  test('buttons inject faults and change rules', async () => {
    await click('[aria-label="Pause n1"]');
    await shows('h1', /^n1 is paused. \d+ partitions are unavailable/);
    await shows('#partitions .stale:not(.wide)', '25');
    await click('[aria-label="Resume n1"]');
    await shows('h1', 'The broker is up.');
    await page.fill('[name=schedule]', 'kill n7');
    await page.keyboard.press('Enter');
    await shows('#problem', 'no broker 7');
    await page.selectOption('[name=error]', 'MESSAGE_TOO_LARGE');
    await page.fill('[name=times]', '2');
    await page.keyboard.press('Enter');
    await shows('#rules li', 'Produce fails with MESSAGE_TOO_LARGEapplied 0 of 2 times');
    await click('[aria-label="Remove rule 1"]');
    await shows('#rules', 'No request gets an error');
  });
});
