// The data of a page: JSON, compressed, in letters that mean nothing to HTML.

/** Parses JSON. A direction control in a name would reorder the text around it, so it becomes a visible escape, as on the terminal. */
export const parse = <T>(json: string): T => JSON.parse(json.replace(/\p{Bidi_Control}/gu, (c) => '\\\\u' + c.charCodeAt(0).toString(16).padStart(4, '0')));

export async function unpack<T>(packed: string): Promise<T> {
  const text = atob(packed.trim());
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  const unpacked = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  return parse(await new Response(unpacked).text());
}

export const load = <T>(): Promise<T> => unpack(document.getElementById('data')!.textContent!);
