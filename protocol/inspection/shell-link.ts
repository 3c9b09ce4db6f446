import { limits } from '../limits.ts';
import { decodeShellFrame, encodeShellFrame, type ShellFrame } from './shell-frames.ts';

/** Displayed output is acknowledged once per this many bytes. */
const ACK_BYTES = limits.shellWindowBytes / 8;

/**
 * The connection is considered dead after this long without a frame, even if TCP still reports it as open. Members send a
 * heartbeat every 20 s.
 */
const SILENCE_MS = 50_000;
const CHECK_INTERVAL_MS = 1_000;
/** The `readyState` of an open WebSocket. */
const OPEN = 1;

/** The callbacks through which a `ShellLink` reports to its owner. */
export interface ShellEvents {
  /** Displays output. Calls come in order and are not awaited. The output is acknowledged when the promise resolves. */
  output(bytes: Uint8Array, isError: boolean): Promise<void>;
  /** Called when the session can accept more input. */
  inputDrained(): void;
  /** Reports the terminal size for the following output, which is the smallest size of all viewers. */
  resized?(cols: number, rows: number): void;
  /** Reports that output resumes at `offset` instead of `expected`. The output in between is no longer available. */
  attached?(offset: number, expected: number): void;
  /** Reports how much of this client's input has arrived, over all its connections. The first call means that input can be sent. */
  arrived?(offset: number): void;
}

/** How one connection to a shell ended. */
export type LinkEnd =
  | { readonly type: 'exit'; readonly code: number }
  | { readonly type: 'problem'; readonly text: string }
  | { readonly type: 'broken' };

/** What a browser's WebSocket and that of the `ws` package have in common. */
export interface ShellSocket {
  binaryType: string;
  readonly readyState: number;
  send(bytes: Uint8Array<ArrayBuffer>): void;
  close(): void;
  addEventListener(type: 'message', listener: (event: { readonly data: unknown }) => void): void;
  addEventListener(type: 'open' | 'close' | 'error', listener: () => void): void;
}

/** A client's connection to a shell session. The session can outlive the connection. */
export class ShellLink {
  readonly #socket: ShellSocket;
  readonly #events: ShellEvents;
  readonly #over = new AbortController();
  readonly ended: Promise<LinkEnd>;
  /** The offset of the first output byte that has not been displayed. */
  offset: number;
  /** The offset of the first output byte that has not been received. */
  #next: number;
  #acked: number;
  #showing = Promise.resolve();
  #sentInput = 0;
  #takenInput = 0;
  #end: LinkEnd = { type: 'broken' };
  #deadAtMs = Date.now() + SILENCE_MS;

  constructor(socket: ShellSocket, offset: number, events: ShellEvents) {
    this.offset = offset;
    this.#next = offset;
    this.#acked = offset;
    this.#events = events;
    this.#socket = socket;
    this.#socket.binaryType = 'arraybuffer';
    const over = this.#over;
    const { signal } = over;
    const onMessage = ({ data }: { readonly data: unknown }): void => {
      if (signal.aborted) return;
      const frame = data instanceof ArrayBuffer ? decodeShellFrame(new Uint8Array(data)) : undefined;
      this.#deadAtMs = Date.now() + SILENCE_MS;
      if (frame !== undefined) this.#take(frame);
    };
    // Poll the clock instead of setting one long timer, so that a machine that slept detects the timeout when it wakes.
    const watch = setInterval(() => {
      if (Date.now() > this.#deadAtMs) over.abort();
    }, CHECK_INTERVAL_MS);
    this.#socket.addEventListener('message', onMessage);
    this.#socket.addEventListener('close', () => over.abort());
    this.#socket.addEventListener('error', () => over.abort());
    this.ended = new Promise((resolve) => {
      signal.addEventListener('abort', () => {
        clearInterval(watch);
        this.#socket.close();
        void this.#showing.then(() => resolve(this.#end));
      });
    });
  }

  /** False while too much input is waiting for the process to read it. */
  get canSendInput(): boolean {
    return this.#sentInput - this.#takenInput < limits.shellInputBytes / 2;
  }

  send(frame: ShellFrame): void {
    if (this.#socket.readyState !== OPEN) return;
    if (frame.type === 'input') this.#sentInput += frame.bytes.length;
    this.#socket.send(encodeShellFrame(frame));
  }

  /** Resolves when the connection is open or has ended. */
  opened(): Promise<void> {
    return new Promise((resolve) => {
      this.#socket.addEventListener('open', () => resolve());
      void this.ended.then(() => resolve());
    });
  }

  /** Closes the connection without waiting for the peer, which may be gone. */
  close(): void {
    this.#over.abort();
  }

  #take(frame: ShellFrame): void {
    switch (frame.type) {
      case 'output':
      case 'errorOutput': {
        const end = this.#next + frame.bytes.length;
        this.#next = end;
        const shown = this.#events.output(frame.bytes, frame.type === 'errorOutput');
        this.#afterShown(shown, end);
        break;
      }
      case 'attached':
        this.#events.attached?.(frame.offset, this.#next);
        this.#next = frame.offset;
        this.#afterShown(Promise.resolve(), frame.offset);
        break;
      case 'resize':
        this.#events.resized?.(frame.cols, frame.rows);
        break;
      case 'inputAck':
        // The offset includes input that this client sent over earlier connections.
        this.#sentInput = Math.max(this.#sentInput, frame.offset);
        this.#takenInput = Math.max(this.#takenInput, frame.offset);
        this.#events.arrived?.(frame.offset);
        if (this.canSendInput) this.#events.inputDrained();
        break;
      case 'exit':
        this.#end = frame;
        break;
      case 'problem':
        this.#end = frame;
        break;
      default:
        break;
    }
  }

  /**
   * Acknowledges output in order once it has been displayed. The link ends only after the last acknowledgement. Echoed
   * keystrokes are not acknowledged one by one: after a small packet with no response, Nagle's algorithm (RFC 896) would hold
   * back the next keystroke until the peer's delayed ACK, 40 ms later.
   */
  #afterShown(shown: Promise<void>, end: number): void {
    this.#showing = this.#showing
      .then(() => shown)
      .then(() => {
        this.offset = end;
        if (end - this.#acked < ACK_BYTES) return;
        this.#acked = end;
        this.send({ type: 'ack', offset: end });
      });
  }
}
