// Drives the live page at the address LIVE.
import { open as openPage } from '../browser.mjs';
import { shared } from '../shared.mjs';

/** Opens a link, and waits until the session has reached its instant. */
export async function open(t, link, view) {
  const { page, done } = await openPage(await shared(), `${process.env.LIVE}#${link}`, view), at = /at=([\d.]+)s&paused/.exec(link)?.[1];
  t.after(done);
  await page.waitForURL(/seed=|plan=.*%0A/); // the address is the session's own
  if (at) await shows(page, '#panel section', `${Number(at).toFixed(3)} s paused`);
  return page;
}

export const shows = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
export const pick = (page, what) => page.locator(`[data-pick="${what}"]`).first().click();
export const act = async (page, line) => {
  await page.fill('#action input', line);
  await page.keyboard.press('Enter');
};

/** The rows of a table of "The cluster as text". */
export async function table(page, caption) {
  if (!await page.locator('#table table').count()) await page.click('#table summary');
  await shows(page, '#table caption', caption);
  return page.locator('#table table', { has: page.locator('caption', { hasText: caption }) }).locator('tbody tr').evaluateAll((rows) => rows.map((r) => [...r.cells].map((c) => c.textContent)));
}

export async function timelineOf(page) {
  const [tab] = await Promise.all([page.waitForEvent('popup'), page.getByText('Open the timeline').click()]);
  await shows(tab, '#table', 'The run as text');
  return tab;
}
