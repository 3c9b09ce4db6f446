import type { Notation } from '../../protocol/resources/notation.ts';
import { formatBytes } from '../../protocol/units.ts';

const LARGER_UNITS_MS = { day: 86_400_000, hour: 3_600_000, minute: 60_000 } as const;

/** Spells out a duration in the largest unit that divides it: `30 days`, `90 seconds`, `0.5 seconds`. */
export function spellDuration(ms: number, language: string): string {
  const [unit, unitMs] = Object.entries(LARGER_UNITS_MS).find(([, each]) => ms > 0 && ms % each === 0) ?? [
    'second',
    1_000,
  ];
  return new Intl.NumberFormat(language, { style: 'unit', unit, unitDisplay: 'long' }).format(ms / unitMs);
}

export const formatRate = (bytesPerS: number): string => `${formatBytes(bytesPerS)}/s`;

/** Formats a size, a rate or a duration, and returns undefined for other values. In the notation of flags, `10m` can be any of them. */
export function formatQuantity(type: Notation['type'], value: unknown, language: string): string | undefined {
  if (typeof value !== 'number') return undefined;
  if (type === 'size') return formatBytes(value);
  if (type === 'rate') return formatRate(value);
  return type === 'duration' ? spellDuration(value, language) : undefined;
}
