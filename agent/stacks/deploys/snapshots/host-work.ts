import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { problemOfError } from '../../../../protocol/problem.ts';
import type { StackDataOperationRecord, VolumePartRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import { timestamp } from '../../../foundation/catalog/core/verdict.ts';
import { endOperation, operationWrite } from '../../../foundation/operations/core/lifecycle.ts';
import { cleanupWrites } from '../../../storage/volumes/core/cleanup-writes.ts';
import type { DataHost } from '../../../storage/volumes/data-host.ts';
import { hasStopped, partsOf } from './core/next-writes.ts';
import { readStackDataOperation } from './core/start-operations.ts';
import type { StackSnapshotsDeps } from './deps.ts';

const PROGRESS_MS = 1_000;

type Part = VolumePartRecord;

/** One host's parts of one operation. They go through their phases together. */
export class HostWork {
  readonly deps: StackSnapshotsDeps;
  /** This host, or a worker for which it performs the parts. */
  readonly host: DataHost;
  /** Aborts when the operation ends, or the agent stops. */
  readonly signal: AbortSignal;
  readonly #started: StackDataOperationRecord;
  /** The bytes that are done and expected, by volume. */
  readonly #progress = new Map<string, { bytes: number; totalBytes: number }>();
  #nextReportMs = 0;

  constructor(deps: StackSnapshotsDeps, host: DataHost, parent: StackDataOperationRecord, signal: AbortSignal) {
    this.deps = deps;
    this.host = host;
    this.signal = signal;
    this.#started = parent;
  }

  get parent(): StackDataOperationRecord {
    return readStackDataOperation(this.deps.records, this.#started.id) ?? this.#started;
  }

  get parts(): Part[] {
    return partsOf(this.deps.records, this.#started).filter(({ hostId }) => hostId === this.host.hostId);
  }

  /** Stores the phase on this host's disk. */
  setPhase(phase: Part['phase']): Promise<void> {
    return this.#update({ phase });
  }

  report(
    { stack, volume }: { readonly stack: string; readonly volume: string },
    bytes: number,
    totalBytes: number,
  ): void {
    const { clock, log } = this.deps;
    this.#progress.set(`${stack}/${volume}`, { bytes, totalBytes });
    if (bytes === 0 || clock.monotonicMs() < this.#nextReportMs) return;
    this.#nextReportMs = clock.monotonicMs() + PROGRESS_MS;
    this.#update({}).catch((error: unknown) =>
      log.debug({ operation: this.#started.id, error }, 'failed to store the progress of a volume operation'),
    );
  }

  /** Ends the parts. Once this host has stopped, another steward may still switch to the new copies, so they are kept for a day. */
  async end(failure?: unknown): Promise<void> {
    const { records, clock, volumeHost } = this.deps;
    const error =
      failure === undefined || failure instanceof ShoalError
        ? failure
        : new ShoalError('internal', messageOfError(failure));
    const writes = this.parts.flatMap((part) => [
      ...(part.state === 'running'
        ? [
            operationWrite(
              endOperation(this.#withProgress(part), error && problemOfError(error, part.id), clock.nowMs()),
            ),
          ]
        : []),
      ...(hasStopped(part) ? [] : cleanupWrites(records, part, clock.nowMs())),
    ]);
    await volumeHost.write(writes);
  }

  /** Fails unless the parts are new. What an earlier agent process has begun is not resumed. */
  async begin(): Promise<void> {
    this.signal.throwIfAborted();
    if (this.parts.some(({ phase }) => phase !== 'pending'))
      throw new ShoalError('not-ready', msg('volumes.interrupted', { host: this.host.name }));
    await this.setPhase('copying');
  }

  #update(change: Partial<Part>): Promise<void> {
    const running = this.parts.filter(({ state }) => state === 'running');
    const updatedAt = timestamp({ nowMs: this.deps.clock.nowMs() });
    return this.deps.volumeHost.write(
      running.map((part) => operationWrite({ ...this.#withProgress(part), ...change, updatedAt })),
    );
  }

  #withProgress(part: Part): Part {
    const known = part.volumes.flatMap((name) => this.#progress.get(`${part.stack}/${name}`) ?? []);
    const sum = (field: 'bytes' | 'totalBytes') => known.reduce((total, each) => total + each[field], 0);
    return known.length === 0 ? part : { ...part, bytes: sum('bytes'), totalBytes: sum('totalBytes') };
  }
}
