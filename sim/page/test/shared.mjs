// One browser for all tests of a process. Its start takes more time than most tests.
import { after } from 'node:test';
import { launch } from './browser.mjs';

let browser;
after(async () => (await browser)?.close());

export const shared = () => browser ??= launch();
