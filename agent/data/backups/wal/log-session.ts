import { PassThrough } from 'node:stream';
import { ShoalError } from '../../../../protocol/errors.ts';
import { ByteReader } from '../../../../protocol/foundation/byte-reader.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Server } from '../../databases/container-tasks.ts';
import { lsnTextOf } from './core/positions.ts';
import type { WalDeps } from './deps.ts';
import { KEEP_LOG_SQL, START_BASE_SQL, STOP_BASE_SQL } from './programs/generated.ts';
import { readLogCommand } from './scripts.ts';

/** Longer than the pause of a backup. */
const RESPONSE_MS = 30_000;
/** A checkpoint writes all changed pages of the server's memory. */
const CHECKPOINT_MS = 30 * 60_000;
const LABEL_BYTES_MAX = 4_096;
/** In the binary format of COPY: the header, the number of fields, and the length of the first. */
const COPY_HEAD_BYTES = 25;
const COPY_TRAILER_BYTES = 2;
const CLOCK_SKEW_MAX_MS = 86_400_000;

const epochMs = (time: string) => `floor(extract(epoch FROM ${time}) * 1000)::int8`;
const setting = (name: string) => `(SELECT setting FROM pg_settings WHERE name = '${name}')`;
const badResponse = () => new ShoalError('conflict', msg('wal.bad-response'));

/** One `psql` in a server's container, which reads the files of its log. Each method throws a ShoalError if the session has ended. */
export class LogSession implements Disposable {
  readonly #clock: Clock;
  readonly #input = new PassThrough();
  readonly #output: ByteReader;
  readonly #ended = new AbortController();
  readonly #signal: AbortSignal;

  constructor({ databaseTasks, clock }: Pick<WalDeps, 'databaseTasks' | 'clock'>, server: Server, signal: AbortSignal) {
    this.#clock = clock;
    this.#signal = AbortSignal.any([signal, this.#ended.signal]);
    this.#output = new ByteReader(
      databaseTasks.exec({ ...server, isLasting: true }, readLogCommand, this.#input, this.#signal),
    );
  }

  [Symbol.dispose](): void {
    this.#input.end();
    this.#ended.abort();
  }

  /** Returns what stays the same while the server runs, and how much log its slot may hold back. */
  async facts() {
    const [systemId = '', segment, keepMiB, startedMs] = await this.#fields(
      /^(-?\d{1,20}) (\d{7,10}) (\d{1,10}) (\d{1,14})$/,
      [
        '(pg_control_system()).system_identifier',
        setting('wal_segment_size'),
        `greatest(${setting('max_slot_wal_keep_size')}::int, 32)`,
        epochMs('pg_postmaster_start_time()'),
      ],
    );
    if (Number(segment) < 1024 ** 2) throw badResponse();
    return {
      systemId,
      segmentBytes: Number(segment),
      keepBytes: Number(keepMiB) * 1024 ** 2,
      startedMs: Number(startedMs),
    };
  }

  /** Returns the end of the log on the server's disk. It was read between `beforeMs` and `afterMs`. It fails on a standby. */
  async flushed() {
    const [beforeMs, timeline = '', lsn, afterMs] = await this.#fields(
      /^(\d{1,14}) ([0-9A-F]{8}) ([1-9]\d{0,14}) (\d{1,14})$/,
      [
        epochMs('now()'),
        'left(pg_walfile_name(pg_current_wal_flush_lsn()), 8)',
        "pg_current_wal_flush_lsn() - '0/0'",
        epochMs('clock_timestamp()'),
      ],
    );
    if ([beforeMs, afterMs].some((ms) => Math.abs(Number(ms) - this.#clock.nowMs()) > CLOCK_SKEW_MAX_MS))
      throw new ShoalError('conflict', msg('wal.clock-off'));
    return {
      timeline: Number.parseInt(timeline, 16),
      lsn: Number(lsn),
      beforeMs: Number(beforeMs),
      afterMs: Number(afterMs),
    };
  }

  /** Reads from a file in `pg_wal`. The result is empty if there is no such file. */
  read(file: string, offset: number, sizeBytes: number): Promise<Buffer> {
    return this.#query(`coalesce(pg_read_binary_file('pg_wal/${file}', ${offset}, ${sizeBytes}, true), '')`, sizeBytes);
  }

  /** Makes the server keep its log from an LSN on. It replaces a slot that has exceeded its limit. The next query reports a failure. */
  keepFrom(lsn: number): void {
    this.#input.write(`\\set lsn ${lsnTextOf(lsn)}\n${KEEP_LOG_SQL}`);
  }

  /** Starts an online backup. Until the session ends, the server keeps the log from its start. */
  async startBase(): Promise<void> {
    this.#input.write(`${START_BASE_SQL}\n`);
    await this.#query(":'start'::text", 32, CHECKPOINT_MS);
  }

  /** Ends the online backup, and returns the text of its `backup_label`. */
  async stopBase(): Promise<string> {
    this.#input.write(`${STOP_BASE_SQL}\n`);
    return (await this.#query(":'label'::text", LABEL_BYTES_MAX)).toString();
  }

  async #fields(pattern: RegExp, expressions: readonly string[]): Promise<string[]> {
    const match = pattern.exec((await this.#query(`concat_ws(' ', ${expressions.join(', ')})`, 128)).toString());
    if (match === null) throw badResponse();
    return match.slice(1);
  }

  /** A frozen host or Docker daemon does not end the output, so this does not wait for that. */
  async #query(expression: string, maxBytes: number, timeoutMs = RESPONSE_MS): Promise<Buffer> {
    this.#signal.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<Buffer>();
    const abort = () => reject(this.#signal.reason);
    const cancel = this.#clock.after(timeoutMs, () =>
      reject(new ShoalError('timeout', msg('wal.no-response', { seconds: timeoutMs / 1_000 }))),
    );
    this.#signal.addEventListener('abort', abort);
    this.#input.write(`COPY (SELECT ${expression}) TO STDOUT (FORMAT binary);\n`);
    this.#value(maxBytes).then(resolve, reject);
    return promise.finally(() => {
      cancel();
      this.#signal.removeEventListener('abort', abort);
    });
  }

  async #value(maxBytes: number): Promise<Buffer> {
    const head = await this.#output.read(COPY_HEAD_BYTES);
    const sizeBytes = head.length === COPY_HEAD_BYTES ? head.readUInt32BE(COPY_HEAD_BYTES - 4) : Infinity;
    if (sizeBytes > maxBytes) throw badResponse();
    const rest = await this.#output.read(sizeBytes + COPY_TRAILER_BYTES);
    if (rest.length < sizeBytes + COPY_TRAILER_BYTES) throw badResponse();
    return rest.subarray(0, sizeBytes);
  }
}
