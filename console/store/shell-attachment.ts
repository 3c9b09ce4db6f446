import { signal } from '@preact/signals';
import { PendingInput } from '../../protocol/inspection/pending-input.ts';
import { ShellLink } from '../../protocol/inspection/shell-link.ts';
import type { Problem } from '../../protocol/schemas/foundation/common.ts';
import type { ShellTicket } from '../../protocol/schemas/inspection/shell.ts';

import { call, newKey } from '../api/client.ts';
import { isProblem, problemOf, unreachable } from '../api/problem.ts';
import { retryDelayMs } from './retry.ts';

export type ShellState =
  | { readonly type: 'connecting' }
  | { readonly type: 'open' }
  /** `problem` is the reason for the disconnect, if it is known. */
  | { readonly type: 'reconnecting'; readonly problem: Problem | undefined }
  | { readonly type: 'ended'; readonly code: number }
  | { readonly type: 'failed'; readonly problem: Problem };

/** The terminal that displays a shell. */
export interface ShellDisplay {
  /** Resolves when the bytes are rendered. The agent sends at most 512 KiB ahead of that. */
  output(bytes: Uint8Array): Promise<void>;
  /** Called before output starts. `isReplay` marks output that was displayed before, and `lost` bytes of it are no longer available. */
  attached(isReplay: boolean, lost: number): void;
  /** Sets the terminal size for the output that follows. */
  resize(cols: number, rows: number): void;
}

/** The maximum size of one input message. */
const INPUT_BYTES = 16 * 1024;
/** The limit on input that the process has not read yet, such as a large paste. */
const HELD_BYTES_MAX = 8 * 1024 * 1024;

/** Connects a tab to a shell session. After a disconnect it resumes at the same offset, as long as the session exists. */
export class ShellAttachment {
  readonly state = signal<ShellState>({ type: 'connecting' });
  readonly #containerId: string;
  readonly #sessionId: string;
  readonly #display: ShellDisplay;
  readonly #controller = new AbortController();
  #link: ShellLink | undefined;
  #requestedSize: { readonly cols: number; readonly rows: number } | undefined;
  /** Until the session reports its size, the display has the requested one. */
  #hasReportedSize = false;
  /** Identifies this tab across reconnects, so that input that did not arrive can be sent again. */
  readonly #client = newKey();
  readonly #typed = new PendingInput();
  /** Input that has not been sent on the current connection yet. */
  #waiting: Uint8Array[] = [];
  /** Set once the session has reported how much input it received. No input is sent before that. */
  #isReady = false;

  /** @param first the ticket from opening the session, or undefined when joining an existing session */
  constructor(containerId: string, sessionId: string, first: ShellTicket | undefined, display: ShellDisplay) {
    this.#containerId = containerId;
    this.#sessionId = sessionId;
    this.#display = display;
    void this.#keepAttached(first);
  }

  /** Detaches from the session, which keeps running. */
  stop(): void {
    this.#controller.abort();
    this.#link?.close();
  }

  /** Requests a terminal size. The session reports the actual size, which also depends on its other viewers. */
  fit(cols: number, rows: number): void {
    this.#requestedSize = { cols, rows };
    if (!this.#hasReportedSize) this.#display.resize(cols, rows);
    this.#link?.send({ type: 'resize', cols, rows });
  }

  /** Sends input. Returns false, and sends nothing, if there is no connection or too much input is pending. */
  input(bytes: Uint8Array): boolean {
    if (this.state.peek().type !== 'open' || this.#typed.heldBytes + bytes.length > HELD_BYTES_MAX) return false;
    for (let at = 0; at < bytes.length; at += INPUT_BYTES) {
      const part = bytes.subarray(at, at + INPUT_BYTES);
      this.#typed.add(part);
      this.#waiting.push(part);
    }
    this.#pass();
    return true;
  }

  #pass(): void {
    while (this.#isReady && this.#link?.canSendInput === true) {
      const bytes = this.#waiting.shift();
      if (bytes === undefined) return;
      this.#link.send({ type: 'input', bytes });
    }
  }

  async #keepAttached(first: ShellTicket | undefined): Promise<void> {
    const abortSignal = this.#controller.signal;
    let ticket = first;
    let offset = 0;
    let hasSeen = first !== undefined;
    for (let tries = 0; !abortSignal.aborted; tries++) {
      let problem: Problem | undefined;
      try {
        ticket ??= await call('createShellTicket', {
          params: { container: this.#containerId, session: this.#sessionId },
          signal: abortSignal,
        });
        const link = this.#connect(ticket, offset, hasSeen);
        await link.opened();
        const end = await link.ended;
        if (abortSignal.aborted) return;
        if (end.type === 'exit') {
          this.state.value = { type: 'ended', code: end.code };
          return;
        }
        if (link.offset > offset) tries = 0;
        offset = link.offset;
        if (end.type === 'problem') throw problemIn(end.text);
      } catch (error) {
        if (abortSignal.aborted) return;
        problem = isProblem(error) ? error : problemOf(error);
        if (!problem.retryable) {
          this.state.value = { type: 'failed', problem };
          return;
        }
      }
      hasSeen = offset > 0;
      ticket = undefined;
      this.state.value = { type: 'reconnecting', problem };
      await new Promise((resolve) => setTimeout(resolve, retryDelayMs(Math.min(tries, 4), Math.random())));
    }
  }

  #connect(ticket: ShellTicket, offset: number, hasSeen: boolean): ShellLink {
    this.#isReady = false;
    const url = new URL(`${ticket.url}&offset=${offset}&client=${this.#client}`, location.href);
    url.protocol = url.protocol === 'https:' ? 'wss:' : 'ws:';
    const link = new ShellLink(new WebSocket(url), offset, {
      output: (bytes) => this.#display.output(bytes),
      inputDrained: () => this.#pass(),
      resized: (cols, rows) => {
        this.#hasReportedSize = true;
        this.#display.resize(cols, rows);
      },
      arrived: (arrived) => {
        this.#typed.arrived(arrived);
        if (!this.#isReady) this.#waiting = [...this.#typed.rest];
        this.#isReady = true;
      },
      attached: (at, expected) => {
        this.#display.attached(!hasSeen, at - expected);
        this.state.value = { type: 'open' };
        if (this.#requestedSize !== undefined) link.send({ type: 'resize', ...this.#requestedSize });
      },
    });
    this.#link = link;
    return link;
  }
}

function problemIn(text: string): Problem {
  const problem: unknown = JSON.parse(text);
  return isProblem(problem) ? problem : unreachable(text).problem;
}
