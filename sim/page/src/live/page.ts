// What the reader has chosen on the page, and what the parts of the page can ask for.

import { keepFocus } from './focus.ts';
import type { Command } from './protocol.ts';
import type { Session } from './session.ts';

/** What the side panel tells more about. */
export interface Choice { kind: 'node' | 'partition' | 'producer' | 'group' | 'member'; name: string; offset?: number }

export class Page {
  chosen?: Choice;
  /** The list of stories is open. */
  menu = false;
  /** The speed to continue with after a pause. */
  speed = 1;
  /** Cells of logs have room for keys. This changes only when the traffic changes a lot. */
  keys = true;
  private planned = false;
  private choseAnew = false;

  constructor(readonly session: Session, private render: () => void) {}

  /** Chooses between cells with keys and many small cells. */
  private measure(): void {
    const s = this.session.shown;
    if (!s) return;
    const rate = s.producers.reduce((sum, p) => sum + p.to.reduce((n, t) => n + t.rate, 0), 0) / Math.max(1, s.partitions.length);
    this.keys = rate < (this.keys ? 8 : 4) && s.partitions.some((p) => p.records.some((r) => r.key));
  }

  /** Shows changes with the next picture of the browser. */
  paint(): void {
    if (this.planned) return;
    this.planned = true;
    requestAnimationFrame(() => {
      this.planned = false;
      this.measure();
      keepFocus(this.render, this.choseAnew);
      this.choseAnew = false;
    });
  }

  choose(c?: Choice): void {
    const same = c && this.chosen && c.kind === this.chosen.kind && c.name === this.chosen.name && c.offset === this.chosen.offset;
    this.chosen = same ? undefined : c;
    this.choseAnew = true;
    this.paint();
  }

  do(line: string): void { this.session.send({ do: line }); }

  setSpeed(speed: number): void {
    if (speed > 0) this.speed = speed;
    this.session.send({ speed });
  }

  /** Starts a story or the whole session again. It plays, also if the last one was paused. */
  begin(c: Command): void {
    this.session.send(c);
    if (!this.session.state?.speed) this.setSpeed(this.speed);
    scrollTo(0, 0); // to the question
    this.choose();
  }

  pause(): void { this.setSpeed(this.session.state?.speed ? 0 : this.speed); }

  openMenu(open: boolean): void {
    this.menu = open;
    this.paint();
  }
}
