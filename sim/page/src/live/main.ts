// The live page: a running cluster in the simulator. The session is a server, or a worker if the page names one.

import { h, render } from 'preact';
import '../lib/base.css';
import '../lib/controls.css';
import './live.css';
import { byId } from '../lib/dom.ts';
import { followAddress } from './address.ts';
import { App } from './app.tsx';
import { listen } from './keys.ts';
import { Page } from './page.ts';
import { Session } from './session.ts';
import { server, worker } from './transport.ts';

const script = document.documentElement.dataset.worker;
const session = new Session(script ? worker(script) : server(), () => {
  page.paint();
  updateAddress();
});
const updateAddress = followAddress(session);
const page: Page = new Page(session, () => render(h(App, { page }), byId('app')));
page.paint();
listen(page);
session.open();
