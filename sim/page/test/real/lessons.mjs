// At its end, the page of each lesson says what the lesson's text says about the same run. tests/platforms/browsers writes LESSONS.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { open, table } from './live-page.mjs';

const count = (text) => Number(text.replace(/\D/g, ''));
const byName = async (page, caption, ...columns) => Object.fromEntries((await table(page, caption)).map((row) => [row[0], columns.map((i) => count(row[i]))]));

for (const lesson of JSON.parse(readFileSync(process.env.LESSONS, 'utf8'))) {
  test(lesson.name, async (t) => {
    const page = await open(t, `story=${lesson.name}&at=${lesson.end}&paused`);
    assert.equal(await page.locator('#question .answer p').innerText(), lesson.answer);
    assert.equal(await page.locator('#question .old p').innerText(), lesson.lastCaption);

    const producers = await byName(page, 'Producers', 3, 4, 6), groups = lesson.groups && await byName(page, 'Records of consumer groups', 1, 2);
    for (const [name, want] of Object.entries(lesson.producers)) assert.deepEqual(producers[name], want, `${name}: acknowledged, lost, failed`);
    for (const [name, want] of Object.entries(lesson.groups ?? {})) assert.deepEqual(groups[name], want, `${name}: skipped, repeated`);

    const verdict = await page.innerText('#verdict'), some = (of, i) => Object.values(of ?? {}).some((counts) => counts[i] > 0);
    const told = { 'lost so far': some(lesson.producers, 1), 'no acknowledgement': some(lesson.producers, 2), 'skipped|started after': some(lesson.groups, 0), 'more than once': some(lesson.groups, 1) };
    for (const [words, want] of Object.entries(told)) assert.equal(new RegExp(words).test(verdict), want, `"${words}" in: ${verdict}`);
    assert.doesNotMatch(verdict, /All well.*(lost|no acknowledgement|skipped|more than once)/);
  });
}
