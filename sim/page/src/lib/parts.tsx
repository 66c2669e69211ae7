// Parts of the pages that use Preact.

import { useEffect, useRef } from 'preact/hooks';
import { themes } from './tone.ts';

/** The button for the light and the dark theme. */
export function Theme({ changed = () => {} }: { changed?: () => void }) {
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => void themes(button.current!, changed), []);
  return <button type="button" id="theme" ref={button} />;
}

/** Reads the headline to those who do not see it, but not again for each number in it that counts down. */
export function Announce({ text }: { text: string }) {
  const said = useRef('');
  if (said.current.replace(/[\d.,]+/g, '') !== text.replace(/[\d.,]+/g, '')) said.current = text;
  return <p class="hidden" role="status">{said.current}</p>;
}
