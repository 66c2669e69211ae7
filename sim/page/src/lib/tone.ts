// The colours of base.css for canvases, and the light and the dark theme.

const names = ['paper', 'raised', 'ink', 'soft', 'line', 'faint', 'b0', 'b1', 'b2', 'b3', 'b4', 'b5', 'bad', 'badsoft', 'warn', 'good', 'fill', 'bar'] as const;
export type Tone = (typeof names)[number];

/** The colours of the theme that is on. A theme change fills it anew. */
export const tone = {} as Record<Tone, string>;

const brokerTones = 6;
/** The colour of the broker with this index, for a canvas. */
export const brokerColour = (i: number): string => tone[('b' + (i % brokerTones)) as Tone];
/** The same colour for a style or an attribute, where it follows the theme by itself. */
export const brokerVariable = (i: number): string => `var(--b${i % brokerTones})`;

/**
 * Shows the theme that the reader's system asks for, and lets a button change it.
 * changed is called after each change, also after the first. The result shows a theme.
 */
export function themes(button: HTMLElement, changed: () => void): (dark: boolean) => void {
  const root = document.documentElement;
  const show = (dark: boolean) => {
    root.classList.toggle('dark', dark);
    button.textContent = dark ? 'Light' : 'Dark';
    const css = getComputedStyle(root);
    for (const n of names) tone[n] = css.getPropertyValue('--' + n).trim();
    changed();
  };
  const system = matchMedia('(prefers-color-scheme: dark)');
  system.addEventListener('change', () => show(system.matches));
  button.addEventListener('click', () => show(!root.classList.contains('dark')));
  show(system.matches);
  return show;
}
