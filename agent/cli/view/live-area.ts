import type { OutputStream } from '../io.ts';

const ESC = '\u001b[';
// biome-ignore lint/suspicious/noControlCharactersInRegex: SGR color sequences start with ESC
const COLOR = /\u001b\[[0-9;]*m/y;

/** Truncates a line to `columns` visible characters. Color sequences have no width and are kept. */
export function fitLine(line: string, columns: number): string {
  let shown = '';
  let width = 0;
  for (let at = 0; at < line.length;) {
    COLOR.lastIndex = at;
    const color = COLOR.exec(line)?.[0];
    if (color !== undefined) {
      shown += color;
      at += color.length;
      continue;
    }
    const character = String.fromCodePoint(line.codePointAt(at) ?? 32);
    if (width < columns) shown += character;
    width++;
    at += character.length;
  }
  return shown;
}

/** An area at the bottom of a terminal that is redrawn in place. Unchanged lines are not rewritten. */
export class LiveArea {
  readonly #out: OutputStream;
  #shown: readonly string[] = [];

  constructor(out: OutputStream) {
    this.#out = out;
  }

  /** The number of usable lines. One line is left for the cursor. */
  get height(): number {
    return Math.max(3, this.#out.rows() - 1);
  }

  draw(lines: readonly string[]): void {
    const columns = Math.max(20, this.#out.columns());
    const next = lines.slice(0, this.height).map((line) => fitLine(line, columns - 1));
    let text = this.#shown.length === 0 ? '' : `${ESC}${this.#shown.length}A`;
    for (const [at, line] of next.entries()) {
      text += line === this.#shown[at] ? '\r\n' : `\r${ESC}2K${line}\r\n`;
    }
    const surplus = this.#shown.length - next.length;
    if (surplus > 0) text += `\r${ESC}0J`;
    this.#shown = next;
    this.#out.write(`${ESC}?25l${text}${ESC}?25h`);
  }

  /** Leaves the current content on the screen. Further output continues below it. */
  release(): void {
    this.#shown = [];
  }
}
