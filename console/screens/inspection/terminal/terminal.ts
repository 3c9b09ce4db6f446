import { FitAddon } from '@xterm/addon-fit';
import { Terminal as XTerm } from '@xterm/xterm';
import '@xterm/xterm/css/xterm.css';
import type { ITheme } from '@xterm/xterm';
import type { ShellDisplay } from '../../../store/shell-attachment.ts';
import { colourOf, onThemeChange } from '../../../ui/colour-of.ts';
import { StrictStyles } from './strict-styles.ts';

export interface TerminalEvents {
  input(bytes: Uint8Array): void;
  /** Reports the size that fits the available space. The terminal changes size only when `resize` is called. */
  fit(cols: number, rows: number): void;
  /** The user pressed `Ctrl+F6` to move the focus out of the terminal. All other keys go to the shell. */
  leave(): void;
}

const SCROLLBACK_ROWS = 5_000;
/** A replay is considered finished after this long without output. */
const QUIET_MS = 400;

const names = ['black', 'red', 'green', 'yellow', 'blue', 'magenta', 'cyan', 'white'] as const;
const bright = ['Red', 'Green', 'Yellow', 'Blue', 'Magenta', 'Cyan', 'White'] as const;

/** Builds an xterm.js theme from the current colours. xterm.js does not accept CSS variables. */
function terminalColours(): ITheme {
  const ansi = (index: number): string => colourOf(`--ansi-${index}`);
  return {
    background: colourOf('--surface'),
    foreground: colourOf('--text'),
    cursor: colourOf('--accent'),
    cursorAccent: colourOf('--surface'),
    selectionBackground: colourOf('--accent-soft'),
    ...Object.fromEntries(names.map((name, index) => [name, ansi(index)])),
    ...Object.fromEntries(bright.map((name, index) => [`bright${name}`, ansi(index + 1)])),
    brightBlack: ansi(8),
  };
}

/** Wraps an xterm.js terminal in an element of the page. */
export class TerminalView implements ShellDisplay {
  readonly #styles = new StrictStyles();
  readonly #terminal: XTerm;
  readonly #releases: (() => void)[] = [];
  #isReplay = false;
  #quiet: ReturnType<typeof setTimeout> | undefined;

  constructor(element: HTMLElement, events: TerminalEvents) {
    this.#terminal = new XTerm({
      allowProposedApi: false,
      fontFamily: getComputedStyle(document.documentElement).getPropertyValue('--mono').trim(),
      fontSize: 13,
      scrollback: SCROLLBACK_ROWS,
      theme: terminalColours(),
      // Programs choose colours for dark backgrounds, but the theme may be light.
      minimumContrastRatio: 4.5,
      // Links in the output are not clickable, because a container's output is untrusted.
      linkHandler: { activate: () => {} },
    });
    const terminal = this.#terminal;
    this.#styles.whileOpening(() => terminal.open(element));
    this.#releases.push(
      onThemeChange(() => {
        terminal.options.theme = terminalColours();
      }),
    );
    this.#listen(element, events);
  }

  #listen(element: HTMLElement, events: TerminalEvents): void {
    const terminal = this.#terminal;
    terminal.attachCustomKeyEventHandler((event) => {
      // After the shell has ended, Tab moves the focus as usual.
      if (event.key === 'Tab' && terminal.options.disableStdin === true) return false;
      if (!(event.key === 'F6' && event.ctrlKey)) return true;
      event.preventDefault();
      if (event.type === 'keydown') events.leave();
      return false;
    });
    const encoder = new TextEncoder();
    terminal.onData((text) => events.input(encoder.encode(text)));
    terminal.onBinary((text) => events.input(Uint8Array.from(text, (char) => char.charCodeAt(0))));
    this.#ignoreReplayedQueries();
    const fit = new FitAddon();
    terminal.loadAddon(fit);
    const observer = new ResizeObserver(() => {
      const size = fit.proposeDimensions();
      // A hidden element has no size.
      if (size !== undefined && size.cols > 0 && size.rows > 0) events.fit(size.cols, size.rows);
    });
    observer.observe(element);
    this.#releases.push(() => observer.disconnect());
    fit.fit();
    events.fit(terminal.cols, terminal.rows);
  }

  output(bytes: Uint8Array): Promise<void> {
    return new Promise((resolve) =>
      this.#terminal.write(bytes, () => {
        if (this.#isReplay) this.#endReplaySoon();
        resolve();
      }),
    );
  }

  attached(isReplay: boolean, lost: number): void {
    this.#isReplay = isReplay;
    this.#endReplaySoon();
    // The lost output may have ended in the middle of an escape sequence.
    if (lost > 0) this.#terminal.reset();
  }

  resize(cols: number, rows: number): void {
    // Queue the resize behind pending output, which was produced for the old size.
    this.#terminal.write('', () => this.#terminal.resize(cols, rows));
  }

  focus(): void {
    this.#terminal.focus();
  }

  /** Disables input after the shell has ended. */
  end(): void {
    this.#terminal.options.disableStdin = true;
  }

  /** Turns screen reader mode on or off. It is slow when there is a lot of output. */
  set isScreenReaderMode(isScreenReaderMode: boolean) {
    this.#terminal.options.screenReaderMode = isScreenReaderMode;
  }

  dispose(): void {
    clearTimeout(this.#quiet);
    for (const release of this.#releases) release();
    this.#terminal.dispose();
    this.#styles.release();
  }

  /** The protocol does not mark the end of a replay, so the first pause in the output is used. */
  #endReplaySoon(): void {
    clearTimeout(this.#quiet);
    this.#quiet = setTimeout(() => {
      this.#isReplay = false;
    }, QUIET_MS);
  }

  /** Ignores terminal queries, such as for the cursor position, during a replay. A second reply would reach the shell as input. */
  #ignoreReplayedQueries(): void {
    const { parser } = this.#terminal;
    const isReplayed = (): boolean => this.#isReplay;
    for (const final of ['c', 'n', 't']) {
      parser.registerCsiHandler({ final }, isReplayed);
      parser.registerCsiHandler({ prefix: '?', final }, isReplayed);
      parser.registerCsiHandler({ prefix: '>', final }, isReplayed);
    }
    parser.registerCsiHandler({ intermediates: '$', final: 'p' }, isReplayed);
    parser.registerCsiHandler({ prefix: '?', intermediates: '$', final: 'p' }, isReplayed);
    parser.registerDcsHandler({ intermediates: '$', final: 'q' }, isReplayed);
    for (const id of [4, 10, 11, 12]) parser.registerOscHandler(id, isReplayed);
  }
}
