import { messageOfError } from '../../../../protocol/errors.ts';
import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { Message } from '../../../../protocol/messages/template.ts';
import type { WalArchive, WalChain } from '../../../../protocol/schemas/data/backups/wal.ts';
import type { DatabaseRecord } from '../../../../protocol/schemas/data/database.ts';
import { outsidePauseOf } from '../../../foundation/hosts/core/outside-pause.ts';
import { KeyedQueue } from '../../../foundation/lib/keyed-queue.ts';
import { pause } from '../../../foundation/lib/pause.ts';
import { stewardKeyOf } from '../../../storage/volumes/records.ts';
import type { Server } from '../../databases/container-tasks.ts';
import type { DatabaseId } from '../../databases/core/databases.ts';
import { finishedBackups } from '../core/backups.ts';
import { runningMaintenanceOf } from '../core/operations.ts';
import { withoutAddresses } from '../take/backup-run.ts';
import { COMMIT_LAG_MS, logTargetsOf, walArchiveOf, walArchiveWrite } from './core/chains.ts';
import { pointOf } from './core/positions.ts';
import type { WalDeps } from './deps.ts';
import type { WalReader } from './log-reader.ts';
import { openLogReader } from './log-reader.ts';
import { LogSession } from './log-session.ts';
import { LogTail } from './log-tail.ts';

const POLL_MS = 1_000;
/** Limits one database to 100 MiB/s. */
const CATCH_UP_PAUSE_MS = 10;
/** A server that is silent for this long may be lost, and the tail's second copy with it. */
const SILENT_MS = 3_000;
const STORE_MS = 10 * 60_000;
const UPLOAD_MS = 30_000;
/** Each session adapts the limit of the slot to the free disk. */
const SESSION_MS = 15 * 60_000;
const RETRY_MAX_MS = 15_000;
/** Work that has failed for this long is a problem. */
const PROBLEM_MS = 60_000;
const FLUSHES_MAX = 16;

type Work = WalArchive['failures'][number]['work'];

/** Records or ends the failure of some work on an archive. */
export async function reportLogFailure(
  { records, steward }: WalDeps,
  id: DatabaseId,
  work: Work,
  reason: Message | undefined,
): Promise<void> {
  if (walArchiveOf(records, id).failures.some((each) => each.work === work) === (reason !== undefined)) return;
  await steward.change(stewardKeyOf(id.stack), () => {
    const archive = walArchiveOf(records, id);
    const others = archive.failures.filter((each) => each.work !== work);
    return [
      walArchiveWrite({ ...archive, failures: reason ? [...others, { work, ...toDetail(reason, 1_024) }] : others }),
    ];
  });
}

/** Archives the log of one container. Reading, storing and uploading run side by side, so that a slow place does not delay the reading. */
export class LogReceiver {
  readonly server: Server;
  readonly #deps: WalDeps;
  readonly #database: DatabaseRecord;
  readonly #tailBytes: () => number;
  readonly #stopped: AbortSignal;
  readonly #reading = new AbortController();
  readonly #closed = new AbortController();
  readonly #stores = new KeyedQueue(FLUSHES_MAX);
  readonly #failingSince = new Map<Work, number>();
  #tail: LogTail | undefined;
  #keepBytes = Infinity;
  #answeredMs = 0;
  #storedMs = 0;

  /** @param tailBytes returns the size at which a tail is stored. Reading waits at twice that */
  constructor(deps: WalDeps, database: DatabaseRecord, server: Server, tailBytes: () => number, stopped: AbortSignal) {
    this.server = server;
    this.#deps = deps;
    this.#database = database;
    this.#tailBytes = tailBytes;
    this.#stopped = AbortSignal.any([stopped, this.#closed.signal]);
    const reading = AbortSignal.any([stopped, this.#reading.signal]);
    void this.#repeat('read', POLL_MS, reading, () => this.#read(reading));
    void this.#repeat('store', POLL_MS, reading, async () => (this.#isStoreDue() ? this.#store() : undefined));
    void this.#repeat('upload', UPLOAD_MS, this.#stopped, () => this.#upload());
  }

  get isClosing(): boolean {
    return this.#reading.signal.aborted;
  }

  /** Stores the log up to now, or as far as the server sends it within a few seconds. */
  async flush(signal: AbortSignal): Promise<void> {
    const { clock, volumeHost } = this.#deps;
    const wantedMs = clock.nowMs() + COMMIT_LAG_MS;
    await volumeHost.waitUntil(() => (this.#tail?.chain.end.completeMs ?? 0) > wantedMs, SILENT_MS, signal);
    await this.#store();
  }

  /** Stops reading, and stores what it has. Call it again after a failure: this may be the only copy of the last commits. */
  async close(): Promise<void> {
    this.#reading.abort();
    await this.#store();
    void this.#upload()
      .catch((error: unknown) => this.#deps.log.warn({ error }, 'cannot upload the end of a log'))
      .finally(() => this.#closed.abort());
  }

  async #repeat(work: Work, periodMs: number, signal: AbortSignal, run: () => Promise<void>): Promise<void> {
    const { clock, log } = this.#deps;
    while (!signal.aborted) {
      const startMs = clock.monotonicMs();
      const reason = await run().then(() => undefined, messageOfError);
      if (signal.aborted) return;
      await this.#report(work, reason).catch((error: unknown) =>
        log.warn({ error }, 'cannot record the state of a log archive'),
      );
      const failingMs = clock.monotonicMs() - (this.#failingSince.get(work) ?? Infinity);
      await pause(
        clock,
        Math.max(startMs + periodMs - clock.monotonicMs(), Math.min(failingMs / 4, RETRY_MAX_MS)),
        signal,
      );
    }
  }

  async #report(work: Work, reason: Message | undefined): Promise<void> {
    const nowMs = this.#deps.clock.monotonicMs();
    const sinceMs = this.#failingSince.get(work) ?? nowMs;
    if (reason === undefined) this.#failingSince.delete(work);
    else this.#failingSince.set(work, sinceMs);
    if (reason === undefined || nowMs - sinceMs >= PROBLEM_MS)
      await reportLogFailure(this.#deps, this.#database, work, reason);
  }

  async #read(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const endMs = clock.monotonicMs() + SESSION_MS;
    using session = new LogSession(this.#deps, this.server, signal);
    const reader = await openLogReader(session, this.server.containerId, this.#database.volume);
    const tail = await this.#resume(reader);
    this.#keepBytes = reader.keepBytes;
    let kept: WalChain | undefined;
    while (clock.monotonicMs() < endMs && tail === this.#tail) {
      if (tail.sizeBytes >= 2 * this.#tailBytes()) await this.#store();
      const { chain, writes, isCaughtUp } = await reader.extend(tail.chain);
      signal.throwIfAborted();
      tail.append(chain, writes);
      this.#answeredMs = clock.monotonicMs();
      if (tail.stored !== kept && tail.stored?.id === chain.id && tail.stored.source) {
        kept = tail.stored;
        session.keepFrom(pointOf(tail.stored.source.position).lsn);
      }
      await this.#report('read', isCaughtUp ? undefined : msg('wal.behind'));
      await pause(clock, isCaughtUp ? POLL_MS : CATCH_UP_PAUSE_MS, signal);
    }
  }

  /** Continues the last chain if the server has its history, and otherwise starts a new one. */
  async #resume(reader: WalReader): Promise<LogTail> {
    const deps = this.#deps;
    const database = this.#database;
    const { containerId } = this.server;
    const tail = this.#tail;
    if (tail && (await reader.compare(tail.chain)) === 'continues') return tail;
    await this.#store();
    const last = walArchiveOf(deps.records, database).chains.at(-1);
    const next = new LogTail(
      deps,
      database,
      reader.start(() => deps.clock.random()),
    );
    const verdict = last && (await reader.compare(last));
    if (verdict === 'gap') next.chain = { ...next.chain, isAfterGap: true };
    if (verdict === 'continues' && last?.source) {
      const isMoved = last.source.containerId !== containerId;
      const unfit = finishedBackups(deps.records, database.stack)
        .filter(({ id, takenAt }) => last.unfit?.includes(id) || (isMoved && Date.parse(takenAt) > last.end.completeMs))
        .map(({ id }) => id);
      next.chain = { ...last, unfit, source: { ...last.source, containerId } };
    }
    this.#tail = next;
    this.#storedMs = -Infinity;
    return next;
  }

  #isStoreDue(): boolean {
    const tail = this.#tail;
    const nowMs = this.#deps.clock.monotonicMs();
    if (tail?.chain.source === undefined) return false;
    const isLarge = tail.sizeBytes >= this.#tailBytes() || tail.heldBytes >= this.#keepBytes / 4;
    return isLarge || tail.isStale || nowMs - this.#storedMs >= STORE_MS || nowMs - this.#answeredMs >= SILENT_MS;
  }

  #store(): Promise<void> {
    return this.#stores.run('', async () => {
      const tail = this.#tail;
      await tail?.store(this.#stopped);
      if (tail !== this.#tail) return;
      this.#storedMs = this.#deps.clock.monotonicMs();
      if (tail?.isStale) this.#tail = undefined;
    });
  }

  async #upload(): Promise<void> {
    const { records } = this.#deps;
    const { stack } = this.#database;
    // A prune or a check needs the repository alone.
    const targets = logTargetsOf(records, stack).filter(
      (name) => !outsidePauseOf(records) && !runningMaintenanceOf(records, name),
    );
    const results = await Promise.allSettled(
      targets.map((target) => this.#tail?.upload(target, UPLOAD_MS, this.#stopped)),
    );
    for (const [index, result] of results.entries())
      if (result.status === 'rejected') throw withoutAddresses(this.#deps, stack, targets[index] ?? '', result.reason);
  }
}
