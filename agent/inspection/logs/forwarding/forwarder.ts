import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { LogForwardState } from '../../../../protocol/schemas/inspection/log-forward.ts';
import { backoffMs } from '../../../foundation/lib/core/backoff.ts';
import { pause } from '../../../foundation/lib/pause.ts';
import { type ForwardedLine, lossLine } from '../core/forwarded-line.ts';
import type { Collector } from './collector.ts';
import { Spool, type SpoolDeps } from './spool.ts';

const BACKOFF_MS = 1_000;
const BACKOFF_MAX_MS = 60_000;
/** The state is `behind` when more than this is waiting to be sent. */
const BEHIND_BYTES = 1024 * 1024;
/** How long the state stays `dropped` after lines were lost. */
const DROPPED_STATE_MS = 600_000;
const DETAIL_LENGTH_MAX = 1_000;

export interface ForwarderDeps extends Omit<SpoolDeps, 'onLost' | 'onLines'> {
  readonly hostName: string;
  /** Creates the collector's client. @throws ShoalError if the header value cannot be decrypted */
  readonly open: () => Collector;
}

/** The progress of one log forward on this host. */
export type ForwardProgress = Omit<LogForwardState, 'hostId' | 'hostName'>;

const STATES = ['idle', 'connected', 'behind', 'dropped'];

/** Adds up the progress of two spools. The result has the state that needs more attention. */
export const sumProgress = (a: ForwardProgress, b: ForwardProgress): ForwardProgress => ({
  ...(a.detail === '' ? b : a),
  state: STATES.indexOf(a.state) > STATES.indexOf(b.state) ? a.state : b.state,
  sentLines: a.sentLines + b.sentLines,
  droppedLines: a.droppedLines + b.droppedLines,
  waitingBytes: a.waitingBytes + b.waitingBytes,
});

/** Sends spooled lines to one collector, oldest first. It retries with exponential backoff until it is stopped. */
export class Forwarder {
  readonly #deps: ForwarderDeps;
  readonly #stopped = new AbortController();
  readonly #spool: Promise<Spool>;
  #openedSpool: Spool | undefined;
  #collector: Collector | undefined;
  #wake = () => {};
  #sentLines = 0;
  #droppedLines = 0;
  #unreportedLines = 0;
  #droppedAtMs = Number.NEGATIVE_INFINITY;
  #lastError: Message | undefined;
  readonly #done: Promise<void>;

  constructor(deps: ForwarderDeps) {
    this.#deps = deps;
    this.#spool = Spool.open({
      ...deps,
      onLost: (lines) => this.#onLost(lines),
      onLines: () => this.#wake(),
    });
    this.#done = this.#run();
  }

  get progress(): ForwardProgress {
    const waitingBytes = this.#openedSpool?.waitingBytes ?? 0;
    return {
      state: this.#stateOf(waitingBytes),
      sentLines: this.#sentLines,
      droppedLines: this.#droppedLines,
      waitingBytes,
      ...(this.#lastError === undefined ? { detail: '' } : toDetail(this.#lastError, DETAIL_LENGTH_MAX)),
    };
  }

  #stateOf(waitingBytes: number): ForwardProgress['state'] {
    if (this.#deps.clock.monotonicMs() - this.#droppedAtMs < DROPPED_STATE_MS) return 'dropped';
    if (waitingBytes > BEHIND_BYTES || this.#lastError !== undefined) return 'behind';
    return this.#sentLines === 0 ? 'idle' : 'connected';
  }

  async position(containerId: string): Promise<string | undefined> {
    return (await this.#spool).position(containerId);
  }

  /** Adds lines to the spool. Resolves when the spool can accept more. */
  async add(containerId: string, lines: readonly ForwardedLine[]): Promise<void> {
    await (await this.#spool).add(containerId, lines);
  }

  async retain(containerIds: ReadonlySet<string>): Promise<void> {
    (await this.#spool).retain(containerIds);
  }

  /** Stops sending. Unsent lines stay on disk. */
  async stop(): Promise<void> {
    this.#stopped.abort();
    this.#wake();
    this.#collector?.close();
    await this.#done;
    await this.#openedSpool?.flush();
  }

  #onLost(lines: number): void {
    if (lines === 0) return;
    this.#droppedLines += lines;
    this.#unreportedLines += lines;
    this.#droppedAtMs = this.#deps.clock.monotonicMs();
  }

  async #run(): Promise<void> {
    const { clock } = this.#deps;
    const { signal } = this.#stopped;
    try {
      this.#openedSpool = await this.#spool;
    } catch (error) {
      // The lines stay in Docker's log until the agent is restarted with a working disk.
      this.#lastError = error instanceof ShoalError ? error.codedMessage : msg('logs.spool-failed');
      return;
    }
    for (let failures = 0; !signal.aborted;) {
      try {
        if (!(await this.#sendBatch(this.#openedSpool))) await this.#waitForLines();
        failures = 0;
        this.#lastError = undefined;
      } catch (error) {
        if (signal.aborted) return;
        this.#lastError = messageOfError(error);
        failures += 1;
        await pause(clock, backoffMs(failures, BACKOFF_MS, BACKOFF_MAX_MS) * (0.5 + clock.random() / 2), signal);
      }
    }
  }

  /** Sends the next batch. Returns false if there was nothing to send. */
  async #sendBatch(spool: Spool): Promise<boolean> {
    const batch = await spool.next();
    const lostLines = this.#unreportedLines;
    if (batch === undefined || this.#stopped.signal.aborted) return false;
    const at = batch.lines[0]?.at ?? '';
    const loss = lostLines === 0 ? [] : [lossLine(this.#deps.hostName, lostLines, at)];
    this.#collector ??= this.#deps.open();
    await this.#collector.send([...loss, ...batch.lines], this.#stopped.signal);
    this.#unreportedLines -= lostLines;
    this.#sentLines += batch.lines.length;
    await spool.markSent(batch);
    return true;
  }

  #waitForLines(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
      if (this.#stopped.signal.aborted) resolve();
    });
  }
}
