// Numbers, instants and lengths of time as text. Times are microseconds of virtual time.

/** 12345 as 12,345. */
export const number = (n: number): string => String(n).replace(/\B(?=(\d{3})+$)/g, ',');

/** An instant: 19.727 s. It is rounded down, as in the text of a report. */
export const clock = (t: number, digits = 3): string => (Math.floor(Math.round(t) / 10 ** (6 - digits)) / 10 ** digits).toFixed(digits) + ' s';

/** A length of time, as exact as a reader needs it: 4.3 s, 31 ms, 0.4 ms. */
export function duration(d: number): string {
  if (d >= 1e6) return (d / 1e6).toFixed(1) + ' s';
  return d >= 1e4 ? Math.round(d / 1e3) + ' ms' : (d / 1e3).toFixed(1) + ' ms';
}

/** 1 record, 2 records. */
export const plural = (n: number, one: string, many = one + 's'): string => `${number(n)} ${n === 1 ? one : many}`;

/** n1, n2 and n3. */
export function listed(names: string[]): string {
  return names.length < 2 ? names.join('') : names.slice(0, -1).join(', ') + ' and ' + names[names.length - 1];
}

/** The first letter as a capital one. */
export const capital = (s: string): string => s.slice(0, 1).toUpperCase() + s.slice(1);

/** A sentence with its full stop. */
export const stop = (s: string): string => /[.!?]$/.test(s) ? s : s + '.';
