// Values that change at instants: columns of times and values, sorted by time.

export type Column = ArrayLike<number>;

/** The last index whose time is at most t, or -1. */
export function upTo(times: Column, t: number): number {
  let low = 0, high = times.length;
  while (low < high) {
    const mid = (low + high) >> 1;
    if (times[mid] <= t) low = mid + 1; else high = mid;
  }
  return low - 1;
}

/** The last element that began at t or before, or undefined. */
export function lastAt<T>(list: readonly T[], t: number, begin: (x: T) => number): T | undefined {
  let low = 0, high = list.length;
  while (low < high) {
    const mid = (low + high) >> 1;
    if (begin(list[mid]) <= t) low = mid + 1; else high = mid;
  }
  return list[low - 1];
}

/** The value at t, 0 before the first. */
export function valueAt(times: Column, values: Column, t: number): number {
  const i = upTo(times, t);
  return i < 0 ? 0 : values[i];
}

/** The values of a column that was stored as differences from one to the next. */
export function sums(differences: readonly number[]): Float64Array {
  const out = new Float64Array(differences.length);
  for (let i = 0, v = 0; i < differences.length; i++) out[i] = v += differences[i];
  return out;
}
