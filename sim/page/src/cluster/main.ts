// The page of simrun serve: brokers, topics, groups and records of a real cluster, with buttons for faults.

import { h, render } from 'preact';
import '../lib/base.css';
import '../lib/controls.css';
import './cluster.css';
import { byId } from '../lib/dom.ts';
import { App } from './app.tsx';

render(h(App, {}), byId('app'));
