// The keyboard keeps its place when the page replaces the button that has the focus.

/** What had the focus before the details took it. */
let opener: HTMLElement | undefined;

/** Renders the page. If the reader has just chosen something, its details get the focus, so that their buttons come next. */
export function keepFocus(render: () => void, choseAnew: boolean): void {
  const focused = document.activeElement as HTMLElement, around: HTMLElement[] = [];
  for (let e: HTMLElement | null = focused; e; e = e.parentElement) around.push(e);
  const inDetails = around.some((e) => e.id === 'details');
  render();
  const details = document.getElementById('details');
  let next: HTMLElement | null | undefined;
  if (choseAnew && details) {
    if (!inDetails) opener = focused;
    next = details;
  } else if (!focused.isConnected) {
    next = inDetails && !details ? opener : around.find((e) => e.isConnected)?.querySelector<HTMLElement>('button');
  }
  next?.focus({ preventScroll: true });
}
