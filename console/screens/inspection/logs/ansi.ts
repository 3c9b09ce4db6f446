import { partsOf } from '../../../../protocol/inspection/escapes.ts';

/** A run of text with one style. */
export interface Segment {
  readonly text: string;
  /** Class names from `style/logs.css`, or empty for plain text. */
  readonly classes: string;
}

interface Style {
  fg: number | undefined;
  bg: number | undefined;
  readonly flags: Set<string>;
}

/** Bright black is shown as gray. The other bright colours use their normal variant, which is readable in both themes. */
const GRAY = 8;

/** Splits a line into styled segments. Only SGR sequences are applied, and control characters are shown as symbols. */
export function segmentsOf(line: string): readonly Segment[] {
  const segments: Segment[] = [];
  const style: Style = { fg: undefined, bg: undefined, flags: new Set() };
  for (const part of partsOf(line)) {
    if ('sgr' in part) applySgr(part.sgr, style);
    else segments.push({ text: visible(part.text), classes: classesOf(style) });
  }
  return segments;
}

const on: Readonly<Record<number, string>> = {
  1: 'ansi-bold',
  2: 'ansi-dim',
  3: 'ansi-italic',
  4: 'ansi-underline',
  7: 'ansi-inverse',
  9: 'ansi-strike',
};
const off: Readonly<Record<number, readonly number[]>> = {
  21: [1],
  22: [1, 2],
  23: [3],
  24: [4],
  27: [7],
  29: [9],
};

function applySgr(parameters: string, style: Style): void {
  const codes = parameters.split(/[;:]/).map(Number);
  for (let at = 0; at < codes.length; at++) {
    const code = codes[at] ?? 0;
    const flag = on[code];
    if (code === 0) {
      style.fg = undefined;
      style.bg = undefined;
      style.flags.clear();
    } else if (flag !== undefined) style.flags.add(flag);
    else if (off[code] !== undefined) for (const old of off[code]) style.flags.delete(on[old] ?? '');
    else if (code === 38 || code === 48) {
      const colour = extendedColour(codes.slice(at + 1));
      if (code === 38) style.fg = colour.index;
      else style.bg = colour.index;
      at += colour.used;
    } else if (code === 39) style.fg = undefined;
    else if (code === 49) style.bg = undefined;
    else if (code >= 30 && code <= 37) style.fg = code - 30;
    else if (code >= 40 && code <= 47) style.bg = code - 40;
    else if (code >= 90 && code <= 97) style.fg = code === 90 ? GRAY : code - 90;
    else if (code >= 100 && code <= 107) style.bg = code === 100 ? GRAY : code - 100;
  }
}

/** Maps a 256-colour (`5;N`) or true-colour (`2;R;G;B`) value to the nearest palette colour. */
function extendedColour([kind, a = 0, b = 0, c = 0]: readonly number[]): { index: number | undefined; used: number } {
  if (kind === 2) return { index: nearest(a, b, c), used: 4 };
  if (kind !== 5) return { index: undefined, used: kind === undefined ? 0 : 1 };
  if (a < 16) return { index: a === 8 ? GRAY : a % 8, used: 2 };
  if (a >= 232) return { index: a < 238 ? 0 : a < 250 ? GRAY : 7, used: 2 };
  const cube = a - 16;
  const level = (value: number): number => (value % 6) * 51;
  return { index: nearest(level(Math.floor(cube / 36)), level(Math.floor(cube / 6)), level(cube)), used: 2 };
}

/** The eight ANSI colours are the corners of the RGB cube, so each strong channel sets one bit of the index. */
function nearest(red: number, green: number, blue: number): number {
  const max = Math.max(red, green, blue);
  const min = Math.min(red, green, blue);
  if (max - min < 32) return max < 64 ? 0 : max < 200 ? GRAY : 7;
  const middle = (max + min) / 2;
  return (red > middle ? 1 : 0) + (green > middle ? 2 : 0) + (blue > middle ? 4 : 0);
}

function classesOf({ fg, bg, flags }: Style): string {
  const colours = [fg === undefined ? '' : `ansi-fg-${fg}`, bg === undefined ? '' : `ansi-bg-${bg}`];
  return [...colours, ...flags].filter((name) => name !== '').join(' ');
}

const CONTROL = /\p{Cc}/gu;

/** Replaces control characters, except tabs, with their Unicode control pictures. */
const visible = (text: string): string =>
  text.replace(CONTROL, (char) => {
    const code = char.charCodeAt(0);
    if (code === 9) return char;
    if (code < 0x20) return String.fromCharCode(0x2400 + code);
    return code === 0x7f ? '\u2421' : '\ufffd';
  });

/** Returns the line without styles, for downloads and JSON parsing. */
export const plain = (line: string): string =>
  segmentsOf(line)
    .map(({ text }) => text)
    .join('');
