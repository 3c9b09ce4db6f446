import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId, OperationId } from '../../../protocol/ids.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { FillingCopy, VolumeCopy } from '../../../protocol/schemas/storage/volume.ts';
import { formatDuration } from '../../../protocol/units.ts';
import { firstStarts } from '../../workloads/apps/core/deploy/lifecycle.ts';
import { readVersion } from '../../workloads/apps/core/versions.ts';
import { checkTarget } from './choose-host.ts';
import type { VolumesContext } from './context.ts';
import { copyKey, currentCopy, isCurrent } from './core/copies.ts';
import { type CopyChange, changeCopies } from './core/copy-writes.ts';
import { isContainerOf, usesOfAll } from './core/mounts.ts';
import type { MoveInput, VolumeMove } from './core/operations.ts';
import { readVolumeMove } from './core/operations.ts';
import type { DataHost } from './data-host.ts';
import { type MoveTarget, receiveCopy } from './move-target.ts';
import { retryTimeouts, SLOW_HOST_MS } from './retry-timeouts.ts';
import { activeUsesOf, failureOn } from './volume-steps.ts';
import type { TaskContext } from './volume-task.ts';

/** Copying is repeated while the app runs, until a pass is this short or the limit is reached. That keeps the final pass short. */
const SHORT_PASS_MS = 10_000;
const LIVE_PASSES_MAX = 4;
const PULL_MS = 30 * 60_000;
/** How long the app stays down for its first container to be placed on the target. It covers the loss of the app's steward. */
const START_MS = 90_000;

type Task = TaskContext<MoveInput>;

/** One volume of a move. */
interface Transfer {
  readonly source: VolumeCopy;
  /** The id of the copy on the target. */
  readonly copyId: string;
  readonly ticket: string;
}

/** A move whose data has been copied while its apps ran. */
interface Copied {
  readonly transfers: readonly Transfer[];
  /** How long the final pass may send nothing. */
  readonly stallMs: number;
  /** Ends the tickets of a worker. */
  readonly ended: AbortController;
}

export const notStarted = ({ input }: VolumeMove, reason: Message): ShoalError =>
  new ShoalError('create-failed', msg('volumes.not-started', { host: input.toHostName, reason }));

const timedOut = (move: VolumeMove, ms: number, what: Message): ShoalError =>
  notStarted(move, msg('volumes.timed-out', { duration: formatDuration(ms), what }));

/**
 * Does the work of moves from this host. The source alone decides between the switch to the target and a restart here, so no partition
 * can cause both. For a worker, the member that performs the move decides, and the worker starts nothing until it has seen the result.
 */
export class MoveSource {
  readonly #context: VolumesContext;
  readonly #hostOf: (hostId: HostId) => DataHost;
  readonly #target: () => MoveTarget;
  readonly #copied = new Map<OperationId, Copied>();
  /** The moves whose data is verified on the target, and whose containers have not run since. */
  readonly #switchable = new Map<OperationId, readonly Transfer[]>();
  /** The last switch. Nothing may act on it before it is on disk. */
  #switching = Promise.resolve();

  constructor(context: VolumesContext, hostOf: (hostId: HostId) => DataHost, target: () => MoveTarget) {
    this.#context = context;
    this.#hostOf = hostOf;
    this.#target = target;
  }

  /** Checks that the apps may be stopped, and that the target can run them. */
  async check({ operation: move, signal }: Task): Promise<void> {
    const { volumes, toHostId } = move.input;
    this.#checkFirstStarts(move);
    await checkTarget(this.#context, move.stack, volumes, toHostId, signal, { waitMs: SLOW_HOST_MS }).catch(
      (error: unknown) => {
        this.#checkTargetIsUp(move);
        throw error;
      },
    );
  }

  /** A target that is down may return, so that error is temporary. @throws ShoalError host-unreachable */
  #checkTargetIsUp({ input }: VolumeMove): void {
    if (this.#context.stateOf(input.toHostId) === 'down')
      throw new ShoalError('host-unreachable', msg('volumes.host-unavailable', { host: input.toHostName }));
  }

  /** Creates copies on the target, and fills them while the apps run. */
  async copy(task: Task): Promise<void> {
    const { clock } = this.#context;
    const { operation: move, signal, report, host } = task;
    const ended = new AbortController();
    const transfers: Transfer[] = [];
    let bytes = 0;
    let totalBytes = 0;
    for (const volume of move.input.volumes) {
      const source = await this.#retrying(task, () => host.localCopies.current(move.stack, volume, signal));
      const { sizeBytes } = await this.#retrying(task, () => host.volumeFiles.measure(source.dockerName, signal));
      await host.localCopies.observe(source, { sizeBytes });
      totalBytes += sizeBytes;
      const ticketSignal = AbortSignal.any([signal, ended.signal]);
      const { arrivedBytes, ...copy } = await this.#requestTicket(move, volume, sizeBytes, ticketSignal);
      bytes += arrivedBytes;
      transfers.push({ source, ...copy });
    }
    const liveStartMs = clock.monotonicMs();
    for (let passes = 0; passes < LIVE_PASSES_MAX; passes++) {
      const startMs = clock.monotonicMs();
      const before = bytes;
      report({ status: msg('volumes.status-copying'), bytes, totalBytes: Math.max(bytes, totalBytes) });
      await this.#pass(task, transfers, false, signal, (sent) => {
        bytes = before + sent;
        report({ bytes, totalBytes: Math.max(bytes, totalBytes) });
      });
      await this.#awaitImages(task);
      if (clock.monotonicMs() - startMs < SHORT_PASS_MS) break;
    }
    report({ totalBytes: bytes });
    // rsync sends nothing while it compares files, which can take as long as copying them did.
    const stallMs = SLOW_HOST_MS + clock.monotonicMs() - liveStartMs;
    signal.throwIfAborted();
    this.#copied.set(move.id, { transfers, stallMs, ended });
    signal.addEventListener('abort', () => this.#copied.delete(move.id));
  }

  /** Stops the apps, copies the last changes, and waits for the switch. After a failure, the apps start here again. */
  async handOver(task: Task): Promise<void> {
    const { operation: move, signal, report, host } = task;
    const copied = this.#copied.get(move.id);
    if (copied === undefined) throw new ShoalError('not-ready', msg('volumes.interrupted', { host: host.name }));
    const { transfers, stallMs, ended } = copied;
    const sources = transfers.map(({ source }) => source);
    using cleanup = new DisposableStack();
    cleanup.defer(() => ended.abort());
    report({ status: msg('volumes.status-stopping') });
    await host.localCopies.whileStopped(sources, signal, async () => {
      this.#announce(transfers, 'stopped');
      report({ status: msg('volumes.status-last-pass') });
      await host.confirmHandover(sources, signal);
      await this.#unlessStalled(move, stallMs, (stalled, onSent) =>
        this.#pass(task, transfers, true, AbortSignal.any([signal, stalled]), (bytes) => {
          onSent();
          report({ bytes });
        }),
      );
      report({ status: msg('volumes.status-starting', { host: move.input.toHostName }) });
      await this.#awaitSwitch(move, transfers, signal);
    });
  }

  /** Makes the target's copies current, unless the move has been given up. */
  async switchOver(id: OperationId): Promise<void> {
    const { records, write, hostId, stopped } = this.#context;
    const sources = this.#switchable.get(id)?.map(({ source }) => source) ?? [];
    const holder = sources[0]?.hostId ?? hostId;
    // This member may have been cut off, and the steward may have given up the move.
    if (holder !== hostId) await this.#hostOf(holder).confirmHandover(sources, stopped);
    const transfers = this.#switchable.get(id);
    const copies = this.#targetCopiesOf(transfers ?? []);
    const isSwitchable = copies.length === transfers?.length && sources.every((copy) => isCurrent(records, copy));
    if (!isSwitchable || sources.length === 0 || readVolumeMove(records, id)?.state !== 'running')
      return this.#switching;
    this.#switchable.delete(id);
    const confirmations = sources.map((copy): CopyChange => ({ do: 'confirm', copy, operationId: id }));
    const activations = copies.map((copy): CopyChange => {
      const sizeBytes = currentCopy(records, copy.stack, copy.volume)?.sizeBytes ?? 0;
      return { do: 'activate', copy, with: { sizeBytes }, isSameData: true };
    });
    this.#switching = write(changeCopies(records, ...confirmations, ...activations));
    return this.#switching;
  }

  /** A database that is stopped in its first import would start again with half of its data. */
  #checkFirstStarts({ stack, hostId, input }: VolumeMove): void {
    const { records, view } = this.#context;
    for (const use of usesOfAll(records, stack, input.volumes)) {
      const { app } = use;
      const containers = view.containersOf(stack, app.name).filter((c) => c.hostId === hostId && isContainerOf(use, c));
      const [starting] = app.deployments.flatMap((deployment) =>
        firstStarts({ deployment, version: readVersion(records, app, deployment.version), containers }),
      );
      if (starting) throw new ShoalError('conflict', msg('volumes.in-first-start', { name: starting.name }));
    }
  }

  /** Prepares a copy on the target. A worker's ticket is valid until the signal aborts. */
  async #requestTicket(move: VolumeMove, volume: string, sizeBytes: number, signal: AbortSignal) {
    const { id, stack } = move;
    const { toHostId, volumes } = move.input;
    if (this.#context.view.abilitiesOf(toHostId).canRunDataTasks)
      return this.#target().requestTicket(toHostId, { stack, volumes }, { id, volume, sizeBytes }, signal);
    return receiveCopy(this.#context, this.#hostOf(toHostId), move, { volume, sizeBytes }, signal);
  }

  /** Sends each volume once. `onSent` gets the bytes of the whole pass. */
  async #pass(
    task: Task,
    transfers: readonly Transfer[],
    isFinal: boolean,
    signal: AbortSignal,
    onSent: (bytes: number) => void,
  ): Promise<void> {
    const { toHostId } = task.operation.input;
    let bytes = 0;
    const send = ({ source, ticket }: Transfer) => {
      const before = bytes;
      const onProgress = (sent: number) => {
        bytes = before + sent;
        onSent(bytes);
      };
      return task.host.send(source.dockerName, toHostId, { ticket, isFinal, onProgress }, signal);
    };
    for (const transfer of transfers) await this.#retrying(task, () => send(transfer));
  }

  async #awaitImages(task: Task): Promise<void> {
    const { view, waitUntil } = this.#context;
    const { operation: move, signal, report } = task;
    const { toHostId, toHostName, volumes } = move.input;
    const hasImages = () => this.#target().hasImages(toHostId, { stack: move.stack, volumes }, move.id, signal);
    // A worker gets an image only when a replica is assigned to it, which happens after the last pass.
    const canPullAhead = view.abilitiesOf(toHostId).canShareBlobs;
    const isReady = () =>
      view.recordOf(toHostId)?.engine.state === 'ready' && (!canPullAhead || this.#retrying(task, hasImages));
    report({ status: msg('volumes.waiting-for-images', { host: toHostName }) });
    if (!(await waitUntil(isReady, PULL_MS, signal)))
      throw timedOut(move, PULL_MS, msg('volumes.waiting-for-images', { host: toHostName }));
  }

  /** Gives up a final pass that hangs although both hosts are alive, so that the app does not stay down. */
  async #unlessStalled(
    move: VolumeMove,
    stallMs: number,
    pass: (stalled: AbortSignal, onSent: () => void) => Promise<void>,
  ) {
    const stall = new AbortController();
    const startTimer = () => this.#context.clock.after(stallMs, () => stall.abort());
    let cancel = startTimer();
    try {
      await pass(stall.signal, () => {
        cancel();
        cancel = startTimer();
      });
    } catch (error) {
      throw stall.signal.aborted ? timedOut(move, stallMs, msg('volumes.status-last-pass')) : error;
    } finally {
      cancel();
    }
  }

  /** The stewards of the apps now replace the containers. The target asks for the switch at the first start. */
  async #awaitSwitch(move: VolumeMove, transfers: readonly Transfer[], signal: AbortSignal): Promise<void> {
    const { waitUntil, view } = this.#context;
    const { toHostId } = move.input;
    const uses = () => activeUsesOf(this.#context, move);
    signal.throwIfAborted();
    this.#switchable.set(move.id, transfers);
    try {
      this.#announce(transfers, 'starting');
      const isSwitched = async () => {
        if (uses().length === 0) await this.switchOver(move.id);
        if (!this.#switchable.has(move.id)) return true;
        this.#checkTargetIsUp(move);
        const failure = failureOn(this.#context, move, toHostId);
        if (failure !== undefined) throw notStarted(move, failure);
        return false;
      };
      if (await waitUntil(isSwitched, START_MS, signal)) return;
      const containers = view.recordOf(toHostId)?.containers ?? [];
      const isCreating = uses().some((use) => containers.some((each) => isContainerOf(use, each)));
      if (!(isCreating && (await waitUntil(isSwitched, SLOW_HOST_MS, signal))))
        throw timedOut(
          move,
          isCreating ? START_MS + SLOW_HOST_MS : START_MS,
          msg('volumes.status-starting', { host: move.input.toHostName }),
        );
    } finally {
      if (!this.#switchable.delete(move.id)) await this.#switching;
    }
  }

  /** Tells placement and workers how far the hand-over is. The apps do not wait for the disk: if the write is lost, the move fails. */
  #announce(transfers: readonly Transfer[], handover: NonNullable<FillingCopy['handover']>): void {
    const { records, write, log } = this.#context;
    const changes = this.#targetCopiesOf(transfers).map((copy): CopyChange => ({ do: 'hand-over', copy, handover }));
    write(changeCopies(records, ...changes)).catch((error: unknown) =>
      log.warn({ error }, 'failed to store the hand-over of a volume'),
    );
  }

  /** Lists the copies on the target that have not been discarded. */
  #targetCopiesOf(transfers: readonly Transfer[]): FillingCopy[] {
    return transfers
      .map(({ source, copyId }) => this.#context.records.get(copyKey({ ...source, id: copyId })))
      .filter((copy) => copy?.state === 'filling');
  }

  #retrying<T>({ signal }: Task, step: () => Promise<T>): Promise<T> {
    return retryTimeouts(this.#context, signal, step);
  }
}
