// Makes a picture of a page, as the README has them:
//
//   npm run picture -- run.html ../../docs/timeline.png [--width 1280] [--height 800] [--dark] [--wait SELECTOR] [--click SELECTOR]...
//
// The page is a file or an address. The live page is complete with: --wait .broker
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { launch, open } from './test/browser.mjs';

const { values, positionals: [page, picture] } = parseArgs({
  allowPositionals: true,
  options: { width: { type: 'string', default: '1280' }, height: { type: 'string', default: '800' }, dark: { type: 'boolean' }, wait: { type: 'string', default: 'html[data-ready]' }, click: { type: 'string', multiple: true, default: [] } },
});
if (!picture) {
  console.error('picture: a page and a file for its picture, as in: npm run picture -- run.html run.png');
  process.exit(2);
}
const browser = await launch();
try {
  const address = /^https?:/.test(page) ? page : pathToFileURL(resolve(page)).href;
  const tab = await open(browser, address, { width: Number(values.width), height: Number(values.height), colorScheme: values.dark ? 'dark' : 'light', deviceScaleFactor: 2 });
  await tab.page.waitForSelector(values.wait);
  for (const selector of values.click) await tab.page.click(selector);
  await tab.page.waitForTimeout(200); // the picture follows an act with the next frame
  await tab.page.screenshot({ path: picture });
  await tab.done();
} finally {
  await browser.close();
}
