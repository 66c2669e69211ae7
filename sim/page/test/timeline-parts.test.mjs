// Parts of the timeline that need no browser.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { build } from 'esbuild';
import { pack } from './fixture.mjs';

const code = await build({ stdin: { contents: 'export { settle } from "../src/timeline/notes.ts"; export { unpack } from "../src/lib/load.ts";', resolveDir: import.meta.dirname }, bundle: true, write: false, format: 'esm', charset: 'utf8' });
const { settle, unpack } = await import('data:text/javascript,' + encodeURIComponent(code.outputFiles[0].text));

/** Where each text is drawn on lanes from 0 to 300, with letters that are 5 wide: its left edge and its middle. */
function placed(notes, posts = []) {
  const drawn = {}, draw = (text, x, y) => { drawn[text] = [x, y]; };
  settle({ axis: { left: 0, right: 300, sees: () => false }, pen: { width: (s) => s.length * 5, text: draw, label: draw }, view: { at: 0 }, notes, posts });
  return drawn;
}

test('no text covers another one', () => {
  const spots = [{ x: 10, y: 20 }, { x: 10, y: 40 }];
  assert.deepEqual(placed([{ texts: ['less'], spots, rank: 5 }, { texts: ['more'], spots, rank: 1 }, { texts: ['none'], spots, rank: 7 }]), { more: [10, 20], less: [10, 40] });
  assert.deepEqual(placed([{ texts: ['a very long name', 'short'], spots: [{ x: 10, y: 20, until: 60 }], rank: 1 }]), { short: [10, 20] });
});

test('a text moves aside, and away from lines if it can', () => {
  const name = { texts: ['name'], spots: [{ x: 10, y: 20, until: 200 }], rank: 3 };
  const { name: [x] } = placed([{ texts: ['first'], spots: [{ x: 12, y: 20 }], rank: 0 }, name]);
  assert.ok(x >= 12 + 25 && x < 50, `${x}`);
  assert.ok(placed([name], [[15, 0, 100]]).name[0] > 15);
  assert.deepEqual(placed([{ ...name, spots: [{ x: 10, y: 20 }] }], [[15, 0, 100]]), { name: [10, 20] });
});

test('direction controls become visible escapes, and other text stays', async () => {
  const doc = { 'bill\u202eing': ['\u061c\u200e\u200f\u2066\u2069', '\\\u202a', '\u05d0 \u200d'] };
  assert.deepEqual(await unpack(pack(doc)), { 'bill\\u202eing': ['\\u061c\\u200e\\u200f\\u2066\\u2069', '\\\\u202a', '\u05d0 \u200d'] });
});
