// States that the page has seen, so that dragging back shows them at once.

import type { State } from './protocol.ts';

const most = 240;

export class Past {
  private states: State[] = [];
  /** The shortest time between two states, in µs. It doubles when there are too many. */
  private apart = 1e5;

  add(s: State): void {
    // A new action after a step back, another story or another seed makes another future.
    const first = this.states[0];
    if (first && (first.seed !== s.seed || first.story.name !== s.story.name)) this.states = [];
    while (this.states.length && this.states[this.states.length - 1].at > s.end) this.states.pop();
    const i = this.before(s.at);
    if (i >= 0 && s.at - this.states[i].at < this.apart) return;
    // What is on its way moves on while the reader looks: it is not a part of an instant.
    this.states.splice(i + 1, 0, { ...s, moving: [] });
    if (this.states.length <= most) return;
    this.apart *= 2;
    this.states = this.states.filter((_, k) => k % 2 === 0);
  }

  /** The last state that was seen until an instant, or else the first one. */
  at(t: number): State | undefined { return this.states[Math.max(0, this.before(t))]; }

  private before(t: number): number {
    let i = this.states.length - 1;
    while (i >= 0 && this.states[i].at > t) i--;
    return i;
  }
}
