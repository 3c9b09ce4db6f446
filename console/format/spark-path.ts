/**
 * Returns the SVG path of a sparkline, for example `M0 12L10 4`. The line is aligned to the right edge.
 *
 * @param values oldest first; undefined leaves a gap
 * @param slots the number of values that fill the whole width
 * @param max the value at the top edge
 */
export function sparkPath(
  values: readonly (number | undefined)[],
  {
    slots,
    max,
    width,
    height,
  }: { readonly slots: number; readonly max: number; readonly width: number; readonly height: number },
): string {
  const stepPx = width / Math.max(1, slots - 1);
  const shown = values.slice(-slots);
  const startPx = width - (shown.length - 1) * stepPx;
  let path = '';
  let isDrawing = false;
  for (const [index, value] of shown.entries()) {
    if (value === undefined) {
      isDrawing = false;
      continue;
    }
    const share = max <= 0 ? 0 : Math.min(1, Math.max(0, value / max));
    path += `${isDrawing ? 'L' : 'M'}${round(startPx + index * stepPx)} ${round(height - share * height)}`;
    isDrawing = true;
  }
  return path;
}

const round = (px: number): number => Math.round(px * 10) / 10;
