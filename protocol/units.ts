/**
 * Parses and formats sizes, CPU amounts and durations for the CLI, the console and the agent.
 *
 * `parseX` returns `undefined` for invalid text and checks no range. `formatX` rounds for display. `writeX` is exact:
 * `parseX` reads its result back as the same value.
 */

const KiB = 1024;
const SIZE_SUFFIXES = ['', 'k', 'm', 'g', 't'];
const SIZE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
const DURATION_UNITS_MS: Readonly<Record<string, number>> = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };

/** Parses `64m`, `64Mi`, `64MiB`, `1.5 GB` or plain bytes. Every unit is binary, as in Docker. */
export function parseBytes(text: string): number | undefined {
  const match = /^(\d+(?:\.\d+)?)\s*(?:([kmgt])i?b?|i?b)?$/.exec(text.trim().toLowerCase());
  return match === null ? undefined : Math.round(Number(match[1]) * KiB ** SIZE_SUFFIXES.indexOf(match[2] ?? ''));
}

/** Expresses a size in the largest unit that it reaches. */
function scaleBytes(bytes: number, units: readonly string[]): { readonly value: number; readonly unit: string } {
  let power = 0;
  while (bytes >= KiB ** (power + 1) && power < units.length - 1) power++;
  return { value: bytes / KiB ** power, unit: units[power] ?? '' };
}

const rounded = (value: number): string => value.toFixed(value >= 100 || Number.isInteger(value) ? 0 : 1);

/** Formats a size as `256 MiB` or `1.5 GiB`. */
export function formatBytes(bytes: number): string {
  const { value, unit } = scaleBytes(bytes, SIZE_UNITS);
  return `${rounded(value)} ${unit}`;
}

/** Formats a size as `256M` or `1.5G`, for narrow table columns. */
export function formatBytesShort(bytes: number): string {
  const { value, unit } = scaleBytes(bytes, ['B', 'K', 'M', 'G', 'T']);
  return `${unit === 'B' ? value : rounded(value)}${unit}`;
}

/** Formats a size as `512 MiB` or `1.2 GiB`, rounded down so that free capacity is never overstated. */
export function formatBytesRoundedDown(bytes: number): string {
  const { value, unit } = scaleBytes(Math.max(0, bytes), SIZE_UNITS);
  return `${Math.floor(value * 10) / 10} ${unit}`;
}

/** Writes a size in the largest unit that divides it: `256m`, `1536m`. */
export function writeBytes(bytes: number): string {
  const power = [4, 3, 2, 1].find((each) => bytes > 0 && bytes % KiB ** each === 0) ?? 0;
  return `${bytes / KiB ** power}${SIZE_SUFFIXES[power]}`;
}

/** Parses cores (`0.5`, `2`) or millicores (`500m`). Returns millicores. */
export function parseCores(text: string): number | undefined {
  const match = /^(\d+(?:\.\d+)?)(m?)$/.exec(text.trim());
  return match === null ? undefined : Math.round(Number(match[1]) * (match[2] === 'm' ? 1 : 1_000));
}

/** Formats millicores as cores: `0.25`, `4`. Small values get up to four decimals: `0.0012`. */
export function formatCores(cpuMilli: number): string {
  return String(Number((cpuMilli / 1_000).toFixed(decimalsOfCores(cpuMilli))));
}

function decimalsOfCores(cpuMilli: number): number {
  if (cpuMilli >= 100) return 2;
  return cpuMilli >= 10 ? 3 : 4;
}

/** Writes millicores as cores: `0.125`, `4`. */
export const writeCores = (cpuMilli: number): string => String(Math.round(cpuMilli) / 1_000);

/** Parses `500ms`, `90s`, `1h30m` or `7d`. Only `0` needs no unit. Returns milliseconds. */
export function parseDuration(text: string): number | undefined {
  const trimmed = text.trim();
  if (trimmed === '0') return 0;
  if (!/^(\d+(\.\d+)?\s*(ms|s|m|h|d)\s*)+$/.test(trimmed)) return undefined;
  let totalMs = 0;
  for (const [, amount, unit = ''] of trimmed.matchAll(/([\d.]+)\s*(ms|s|m|h|d)/g)) {
    totalMs += Number(amount) * (DURATION_UNITS_MS[unit] ?? 0);
  }
  return Math.round(totalMs);
}

/** Parses like `parseDuration`, but reads a number without a unit as seconds. Returns milliseconds. */
export const parseDurationOrSeconds = (text: string): number | undefined =>
  parseDuration(text) ?? (/^[\d.\s]+$/.test(text) ? parseDuration(`${text}s`) : undefined);

/** Formats a duration as `12s`, `3m4s`, `5h` or `8d`, rounded down. `separator` goes between minutes and seconds. */
export function formatDuration(ms: number, separator = ''): string {
  const seconds = Math.max(0, Math.floor(ms / 1_000));
  if (seconds < 60) return `${seconds}s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 10) return `${minutes}m${separator}${seconds % 60}s`;
  if (minutes < 60) return `${minutes}m`;
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours}h` : `${Math.floor(hours / 24)}d`;
}

/** Writes a duration in the largest unit, up to hours, that divides it: `90s`, `2m`, `48h`. */
export function writeDuration(ms: number): string {
  const [unit, unitMs] = Object.entries(DURATION_UNITS_MS).find(
    ([name, each]) => name !== 'd' && ms >= each && ms % each === 0,
  ) ?? ['s', 1_000];
  return `${ms / unitMs}${unit}`;
}
