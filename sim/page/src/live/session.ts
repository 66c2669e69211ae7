// The session as the page has it: the newest state, the states that were seen before, and the results of commands.

import type { Command, State, Story } from './protocol.ts';
import { Past } from './past.ts';
import type { Transport } from './transport.ts';

const withoutTime = (link: string): string => link.replace(/&at=.*/, '');

/** Whether a link has the story and all actions of another one. */
export const continues = (link: string, earlier: string): boolean => `${withoutTime(link)}&`.startsWith(`${withoutTime(earlier)}&`);

export class Session {
  /** The newest state. */
  state?: State;
  stories: Story[] = [];
  /** Why the session cannot be reached, or ''. */
  trouble = '';
  /** The link of the session that this page had until something else replaced it, or ''. */
  replaced = '';
  private past = new Past();
  /** The instant that the reader drags to. The state of the session is not shown then. */
  private looking?: number;
  private seq = 0;
  private soon = 0;
  /** The number of the latest command that goes to another instant, until its result is there. */
  private travels = 0;

  constructor(private transport: Transport, private changed: () => void) {}

  open(): void {
    this.transport.open({
      state: (s) => this.receive(s),
      trouble: (why) => {
        this.trouble = why;
        this.changed();
      },
    });
  }

  /** Whether the session has executed all commands of this page. */
  get settled(): boolean { return (this.state?.seq ?? 0) >= this.seq; }

  /** Why the latest command did nothing, or ''. */
  get refused(): string { return this.state?.seq === this.seq && this.state.error || ''; }

  /** The state to show. While the reader drags, it is one that was seen before. */
  get shown(): State | undefined {
    return this.looking === undefined ? this.state : this.past.at(this.looking) ?? this.state;
  }

  /** The instant to show, which is exact also between two states that were seen. */
  get instant(): number { return this.looking ?? this.state?.at ?? 0; }

  send(c: Command): void {
    // The reader acts on the instant that the page shows.
    if (this.soon) this.go(this.instant);
    this.replaced = '';
    this.transport.send({ ...c, seq: ++this.seq });
  }

  file(name: 'plan' | 'timeline'): Promise<string> { return this.transport.file(name); }

  /** Shows an instant as it was seen. Nothing changes in the session. */
  look(at: number): void {
    this.looking = at;
    this.changed();
  }

  /** Goes to an instant: the session runs again until there. */
  go(at: number): void {
    clearTimeout(this.soon);
    this.soon = 0;
    this.looking = at;
    this.send({ goto: Math.round(at) });
    this.travels = this.seq;
    this.changed();
  }

  /** Goes to an instant unless another one follows: several keys in a row are one way. */
  goSoon(at: number): void {
    this.look(at);
    clearTimeout(this.soon);
    this.soon = window.setTimeout(() => this.go(at), 200);
  }

  private receive(s: State): void {
    // Another page may have sent commands. After a new connection it may even be another process.
    if (s.stories || (s.seq ?? 0) > this.seq) {
      if (this.state && !continues(s.link, this.state.link)) this.replaced ||= this.state.link;
      this.stories = s.stories ?? this.stories;
      this.seq = s.seq ?? 0;
      this.travels = 0;
      this.looking = undefined;
    }
    if (this.travels && (s.seq ?? 0) >= this.travels && !s.busy) {
      this.travels = 0;
      this.looking = undefined;
    }
    this.state = s;
    if (!s.busy) this.past.add(s);
    this.trouble = '';
    this.changed();
  }
}
