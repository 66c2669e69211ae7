// The report of a trial: its verdict, its situations, and the stories of its failures and warnings.

import { h, render } from 'preact';
import '../lib/base.css';
import '../lib/code.css';
import './page.css';
import { byId } from '../lib/dom.ts';
import { load } from '../lib/load.ts';
import { App } from './app.tsx';
import type { Doc } from './model.ts';
import { Trial } from './trial.ts';

byId('app').replaceChildren();
const trial = new Trial(await load<Doc>());
document.title = `${trial.doc.head.words}: ${trial.doc.head.title}`;
render(h(App, { trial }), byId('app'));
document.documentElement.dataset.ready = String(Math.round(performance.now()));
