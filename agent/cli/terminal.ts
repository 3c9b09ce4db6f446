import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { exitCodes } from '../../protocol/errors.ts';
import { PendingInput } from '../../protocol/inspection/pending-input.ts';
import { ShellLink, type ShellSocket } from '../../protocol/inspection/shell-link.ts';
import { limits } from '../../protocol/limits.ts';
import type { Problem } from '../../protocol/schemas/foundation/common.ts';
import type { ShellTicket } from '../../protocol/schemas/inspection/shell.ts';
import { CliError } from './cli-error.ts';
import type { Api } from './client/api.ts';
import type { Session } from './session.ts';
import { formatBytes } from './view/format.ts';

interface TerminalFlags {
  readonly interactive?: boolean;
  readonly tty?: boolean;
  /** Whether the detach key leaves the shell running and ends this command. */
  readonly canDetach?: boolean;
}

/** Ctrl-\, as in dtach and abduco. */
const DETACH_KEY = 0x1c;
/** Ctrl-C. */
const INTERRUPT_KEY = 0x03;
/** The time limit for getting a connection back. It spans all attempts, since one to a powered-off host just hangs. */
const RECONNECT_TIMEOUT_MS = 30_000;
const RETRY_DELAY_MS = 500;
/** The maximum size of one input message. */
const INPUT_BYTES = 16 * 1024;

const interrupted = () =>
  new CliError(exitCodes.interrupted, 'interrupted while disconnected; the command is still running in the container', {
    next: 'shoal container shell ls APP-OR-CONTAINER',
  });

const incomplete = (lostBytes: number) =>
  new CliError(
    exitCodes.failed,
    `the output is incomplete: ${formatBytes(lostBytes)} were lost while this client was disconnected or too slow`,
    { next: 'discard the output, and run the command again' },
  );

/** Connects the local terminal or pipes to a shell in a container, and reconnects if the connection breaks. */
export class Terminal {
  readonly #session: Session;
  readonly #api: Api;
  readonly #container: string;
  readonly #flags: TerminalFlags;
  readonly #pending = new PendingInput();
  /** Identifies this client to the shell when it reconnects. */
  readonly #client = randomUUID();
  #link: ShellLink | undefined;
  /** Whether the shell has acknowledged the input received so far, so that more can be sent. */
  #isReady = false;
  /** Settles when the user detaches or reconnecting times out. The shell keeps running. */
  readonly #detached = Promise.withResolvers<number>();
  #reconnectTimer: ReturnType<typeof setTimeout> | undefined;
  #lastError = new CliError(exitCodes.unreachable, 'lost the connection to the container', { next: 'shoal status' });

  constructor(session: Session, api: Api, container: string, flags: TerminalFlags) {
    this.#session = session;
    this.#api = api;
    this.#container = container;
    this.#flags = flags;
  }

  /** Returns the exit code of the shell's process, or 0 if the user detached. */
  async run(first: ShellTicket): Promise<number> {
    const open = await this.#api.transport.webSockets();
    const stopInput = this.#passInput();
    this.#session.signal.addEventListener('abort', () => this.#link?.close());
    try {
      return await Promise.race([this.#stayAttached(first, open), this.#detached.promise]);
    } finally {
      clearTimeout(this.#reconnectTimer);
      stopInput();
      this.#link?.close();
    }
  }

  /** Reconnects until the process exits, so that an agent restart or a network outage does not end the command. */
  async #stayAttached(first: ShellTicket, open: (path: string) => ShellSocket): Promise<number> {
    let ticket: ShellTicket | undefined = first;
    let offset = 0;
    for (;;) {
      this.#isReady = false;
      this.#reconnectTimer ??= setTimeout(() => this.#detached.reject(this.#lastError), RECONNECT_TIMEOUT_MS).unref();
      if (ticket === undefined) await sleep(RETRY_DELAY_MS, undefined, { signal: this.#session.signal });
      try {
        const { url } = ticket ?? (await this.#newTicket(first.sessionId));
        const link = this.#connect(open(`${url}&offset=${offset}&client=${this.#client}`), offset);
        await link.opened();
        this.#resize();
        const end = await link.ended;
        offset = link.offset;
        if (end.type === 'exit') return end.code;
        if (end.type === 'problem') throw await this.#api.transport.errorOf(JSON.parse(end.text) as Problem, first.url);
      } catch (error) {
        if (!(error instanceof CliError) || error.exitCode !== exitCodes.unreachable) throw error;
        this.#lastError = error;
      }
      ticket = undefined;
    }
  }

  #connect(socket: ShellSocket, offset: number): ShellLink {
    const { out, err, in: input } = this.#session.io;
    const link = new ShellLink(socket, offset, {
      output: async (bytes, isError) => {
        const stream = isError ? err : out;
        stream.write(bytes);
        await stream.whenWritable?.();
      },
      attached: (resumed, expected) => {
        // A screen is drawn again, but a file with a gap is damaged.
        if (resumed > expected && this.#flags.tty !== true) this.#detached.reject(incomplete(resumed - expected));
      },
      inputDrained: () => {
        if (this.#flags.interactive === true && this.#canSend) input.resume();
      },
      arrived: (arrived) => {
        this.#pending.arrived(arrived);
        if (this.#isReady) return;
        this.#isReady = true;
        clearTimeout(this.#reconnectTimer);
        this.#reconnectTimer = undefined;
        for (const bytes of this.#pending.rest) this.#send(bytes);
        if (this.#pending.isEnded) this.#link?.send({ type: 'inputEnd' });
      },
    });
    this.#link = link;
    return link;
  }

  #newTicket(session: string): Promise<ShellTicket> {
    const params = { container: this.#container, session };
    return this.#api.call('createShellTicket', { params, isSafeToRetry: true });
  }

  get #canSend(): boolean {
    return this.#pending.heldBytes < limits.shellInputBytes / 2 && this.#link?.canSendInput !== false;
  }

  #send(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length; at += INPUT_BYTES) {
      this.#link?.send({ type: 'input', bytes: bytes.subarray(at, at + INPUT_BYTES) });
    }
  }

  #resize(): void {
    const { out } = this.#session.io;
    // The shell uses the size of its smallest viewer, so a pipe must not report one.
    if (this.#flags.tty !== true || !out.isTty) return;
    this.#link?.send({ type: 'resize', cols: out.columns(), rows: out.rows() });
  }

  /** Starts forwarding input and resizes. Returns a function that stops it and restores the terminal. */
  #passInput(): () => void {
    const { in: input, onResize } = this.#session.io;
    const { interactive = false, tty = false, canDetach = false } = this.#flags;
    const stopResizing = onResize?.(() => this.#resize()) ?? (() => {});
    const onEnd = () => {
      // The shell's input stays open for other viewers.
      if (canDetach) return;
      this.#pending.isEnded = true;
      if (this.#isReady) this.#link?.send({ type: 'inputEnd' });
    };
    if (!interactive) {
      if (!tty) onEnd();
      return stopResizing;
    }
    const onData = (chunk: Buffer | string) => {
      const bytes = Buffer.from(chunk);
      if (canDetach && bytes.includes(DETACH_KEY)) {
        this.#detached.resolve(exitCodes.ok);
        return;
      }
      if (tty && !canDetach && !this.#isReady && bytes.includes(INTERRUPT_KEY)) {
        this.#detached.reject(interrupted());
        return;
      }
      this.#pending.add(bytes);
      if (this.#isReady) this.#send(bytes);
      if (!this.#canSend) input.pause();
    };
    if (tty) input.setRawMode?.(true);
    input.on('data', onData).on('end', onEnd);
    return () => {
      stopResizing();
      input.removeListener('data', onData).removeListener('end', onEnd);
      if (tty) input.setRawMode?.(false);
      input.pause();
    };
  }
}
