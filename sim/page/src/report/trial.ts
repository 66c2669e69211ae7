// The data of the report, with the counts and the selections that several parts need.

import type { Doc, Row, State, Story } from './model.ts';

/** The states, in the order of the counts. The list begins with the lowest rank. A rare state has no count while it is 0. */
export const states: Record<State, { words: string; sign: string; rank: number; rare?: boolean }> = {
  passed: { words: 'passed', sign: '✓', rank: 5 },
  failed: { words: 'failed', sign: '✕', rank: 0 },
  warned: { words: 'warned', sign: '!', rank: 1 },
  accepted: { words: 'accepted', sign: '≈', rank: 2 },
  unreached: { words: 'not reached', sign: '–', rank: 3 },
  unchecked: { words: 'not checked', sign: '?', rank: 4, rare: true },
  cut: { words: 'out of time budget', sign: '', rank: 6 },
  unrun: { words: 'not run', sign: '', rank: 7, rare: true },
  unselected: { words: 'not selected', sign: '', rank: 8, rare: true },
};

export class Trial {
  readonly rows: Row[];
  /** The failures come first, and then the warnings. */
  readonly stories: Story[];
  /** The number of situations that the trial has planned. */
  readonly total: number;

  constructor(readonly doc: Doc) {
    const weight = (s: Story) => s.repeats ? 2 : s.warning ? 1 : 0;
    this.rows = [...doc.rows ?? []].sort((a, b) => states[a.state].rank - states[b.state].rank);
    this.stories = [...doc.stories ?? []].sort((a, b) => weight(a) - weight(b));
    this.total = this.rows.length + (doc.unnamed ?? 0) - this.count('unselected');
  }

  count(state: State): number {
    return this.rows.filter((r) => r.state === state).length + (state === 'cut' ? this.doc.unnamed ?? 0 : 0);
  }

  /** The stories of a row. That of its own run replaces that of its bug, which tells another run. */
  storiesOf(row: Row): Story[] {
    const all = this.stories.filter((s) => s.rows?.includes(row.name));
    return all.some((s) => s.single) ? all.filter((s) => s.single || s.warning) : all;
  }

  /** Whether a row shows something that the baseline does not list. Without a baseline nothing is new. */
  isNew(row: Row): boolean {
    const { accepted } = this.doc;
    return !!accepted && (['failed', 'warned'].includes(row.state) || accepted.some((a) => a.newRows?.includes(row.name)));
  }

  /** A trial that is stuck or interrupted has a story too, which is no failure of the service. */
  kindOf(story: Story): { state: State; kind: string } {
    const [warning, failure] = this.doc.accepted ? ['New warning', 'New failure'] : ['Warning', 'Failure'];
    if (story.warning) return { state: 'warned', kind: warning };
    const { verdict, headline } = this.doc.head;
    return ['stuck', 'interrupted'].includes(verdict) && story.headline === headline ? { state: 'unchecked', kind: 'No verdict' } : { state: 'failed', kind: failure };
  }

  /** The number of a story in an address. */
  numberOf(story: Story): string {
    return String(this.stories.indexOf(story) + 1);
  }

  /** The rows that have all words of a query, in their own texts or in those of their stories. */
  select({ state = '', family = '', q = '' }): Row[] {
    const words = q.toLowerCase().split(/\s+/).filter(Boolean);
    return this.rows.filter((r) => {
      if ((state ? r.state !== state : r.state === 'unselected') || (family && r.family !== family)) return false;
      const told = this.storiesOf(r).flatMap((s) => [s.headline, ...(s.code ?? []).flatMap((c) => c.excerpts.map((x) => x.title))]);
      const text = [r.title, r.name, r.family, r.sentence, r.planned, states[r.state].words, ...told].join('\n').toLowerCase();
      return words.every((word) => text.includes(word));
    });
  }
}
