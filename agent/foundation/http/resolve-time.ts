import { parseDuration } from '../../../protocol/units.ts';

/** Resolves a time parameter. A duration such as `10m` means that long before `nowMs`; a timestamp is returned as is. */
export function resolveTime(text: string, nowMs: number): string {
  const agoMs = parseDuration(text);
  return agoMs === undefined ? text : new Date(Math.max(0, nowMs - agoMs)).toISOString();
}
