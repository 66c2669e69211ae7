// What mouse, fingers and keys do on the lanes.

import type { TimeAxis } from '../lib/axis.ts';

export interface Stage {
  element: HTMLElement;
  axisAt(x: number): TimeAxis;
  /** The axis has moved. */
  moved(): void;
  hover(t: number | null): void;
  click(t: number, x: number, y: number): void;
}

export function pointers(stage: Stage): void {
  const { element: e } = stage, touches = new Map<number, number>(), place = (ev: MouseEvent) => ev.clientX - e.getBoundingClientRect().left;
  let down: { x: number; from: number; to: number; axis: TimeAxis } | null = null, far = 0;
  e.addEventListener('wheel', (ev) => {
    const axis = stage.axisAt(place(ev));
    if (ev.ctrlKey || ev.metaKey) axis.zoom(Math.exp(ev.deltaY * (ev.deltaMode ? .05 : .004)), axis.t(place(ev)));
    else if (Math.abs(ev.deltaX) > Math.abs(ev.deltaY)) axis.move(ev.deltaX * axis.length / (axis.right - axis.left));
    else return;
    ev.preventDefault();
    stage.moved();
  }, { passive: false });
  e.addEventListener('pointerdown', (ev) => {
    const x = place(ev), axis = stage.axisAt(x);
    touches.set(ev.pointerId, x);
    down = { x, axis, from: axis.from, to: axis.to };
    far = 0;
    e.setPointerCapture(ev.pointerId);
  });
  e.addEventListener('pointermove', (ev) => {
    const x = place(ev);
    if (touches.size === 2 && touches.has(ev.pointerId)) {
      pinch(stage, touches, ev.pointerId, x);
      far = 99;
      return;
    }
    if (down && touches.size === 1) {
      far = Math.max(far, Math.abs(x - down.x));
      const by = (down.x - x) * (down.to - down.from) / (down.axis.right - down.axis.left);
      if (far > 4) {
        down.axis.show(down.from + by, down.to + by);
        stage.moved();
      }
    }
    const axis = stage.axisAt(x);
    if (ev.pointerType === 'mouse') stage.hover(x >= axis.left ? axis.t(Math.min(x, axis.right)) : null);
  });
  const up = (ev: PointerEvent) => {
    touches.delete(ev.pointerId);
    const x = place(ev), axis = stage.axisAt(x);
    if (down && far <= 4 && ev.type === 'pointerup') stage.click(axis.t(Math.max(x, axis.left)), x, ev.clientY - e.getBoundingClientRect().top);
    down = null;
  };
  e.addEventListener('pointerup', up);
  e.addEventListener('pointercancel', up);
  e.addEventListener('pointerleave', () => stage.hover(null));
  e.addEventListener('dblclick', (ev) => {
    const axis = stage.axisAt(place(ev));
    axis.zoom(.4, axis.t(place(ev)));
    stage.moved();
  });
}

function pinch(stage: Stage, touches: Map<number, number>, id: number, x: number): void {
  const other = [...touches].find(([i]) => i !== id)![1], was = Math.abs(touches.get(id)! - other), now = Math.abs(x - other), axis = stage.axisAt(x);
  if (was > 8 && now > 8) axis.zoom(was / now, axis.t((x + other) / 2));
  touches.set(id, x);
  stage.moved();
}

/** Keys work everywhere, except in a field. Home keeps its usual meaning outside the lanes. */
export function keys(lanes: HTMLElement, acts: (key: string) => (() => void) | undefined): void {
  addEventListener('keydown', (e) => {
    if (e.ctrlKey || e.metaKey || e.altKey || (e.target as Element).matches('input, select') || (e.key === 'Home' && e.target !== lanes)) return;
    const act = acts(e.key.length === 1 ? e.key.toLowerCase() : e.key);
    if (!act) return;
    act();
    e.preventDefault();
  });
}

/** Dragging along the overview moves the part that is shown. */
export function scrollbar(canvas: HTMLCanvasElement, axis: TimeAxis, moved: () => void): void {
  let drag = false;
  const go = (e: PointerEvent) => {
    const part = (e.clientX - canvas.getBoundingClientRect().left - axis.left) / (axis.right - axis.left), t = part * axis.end;
    if (part > 1) return;
    axis.show(t - axis.length / 2, t + axis.length / 2);
    moved();
  };
  canvas.addEventListener('pointerdown', (e) => {
    drag = true;
    canvas.setPointerCapture(e.pointerId);
    go(e);
  });
  canvas.addEventListener('pointermove', (e) => { if (drag) go(e); });
  canvas.addEventListener('pointerup', () => { drag = false; });
}
