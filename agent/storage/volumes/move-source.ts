import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId, OperationId } from '../../../protocol/ids.ts';
import { fromDetail, type Message, msg } from '../../../protocol/messages/message.ts';
import type { VolumeOperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { VolumeCopy } from '../../../protocol/schemas/storage/volume.ts';
import { isAsleep } from '../../../protocol/sleep.ts';
import { isSettled } from '../../foundation/hosts/core/placed-container.ts';
import { operationWrite } from '../../foundation/operations/core/lifecycle.ts';
import { firstStarts } from '../../workloads/apps/core/deploy/lifecycle.ts';
import { readVersion } from '../../workloads/apps/core/versions.ts';
import { checkTarget } from './choose-host.ts';
import type { VolumesContext } from './context.ts';
import {
  activation,
  copiesMadeBy,
  copiesOf,
  currentCopy,
  expiry,
  hasTakenEffect,
  isCurrent,
  KEEP_REPLACED_MS,
  readVolumeOperation,
} from './core/copies.ts';
import { isContainerOf, usesOfAll } from './core/mounts.ts';
import type { DataHost } from './data-host.ts';
import type { MoveTarget } from './move-target.ts';
import { retryTimeouts, SLOW_HOST_MS } from './retry-timeouts.ts';
import type { TaskContext } from './volume-task.ts';

/** Copying is repeated while the app runs, until a pass is this short or the limit is reached. That keeps the final pass short. */
const SHORT_PASS_MS = 10_000;
const LIVE_PASSES_MAX = 4;
const PULL_MS = 30 * 60_000;
/** How long the app stays down for its first container to be placed on the target. It covers the loss of the app's steward. */
const START_MS = 90_000;
const HEALTHY_MS = 15 * 60_000;

type Move = VolumeOperationRecord & { readonly toHostId: HostId };

/**
 * Performs moves from this host. The source alone decides between the switch to the target and a restart here, so no partition
 * can cause both. For a worker, the member that performs the move decides, and the worker starts nothing until it has seen the result.
 */
export class MoveSource {
  readonly #context: VolumesContext;
  readonly #hostOf: (hostId: HostId) => DataHost;
  readonly #target: () => MoveTarget;
  /** The source copies of the moves whose data is verified on the target, and whose containers have not run since. */
  readonly #switchable = new Map<OperationId, readonly VolumeCopy[]>();
  /** The last switch. Nothing may act on it before it is on disk. */
  #switching = Promise.resolve();

  constructor(context: VolumesContext, hostOf: (hostId: HostId) => DataHost, target: () => MoveTarget) {
    this.#context = context;
    this.#hostOf = hostOf;
    this.#target = target;
  }

  async run(task: TaskContext): Promise<void> {
    const { toHostId } = task.operation;
    if (toHostId === undefined) throw new Error('a move must have a target');
    const move = { ...task.operation, toHostId };
    if (!hasTakenEffect(this.#context.records, move)) await this.#transfer(move, task);
    await this.#awaitHealthy(move, task);
  }

  /** Makes the target's copies current, unless the move has been given up. */
  async switchOver(id: OperationId): Promise<void> {
    const { records, write, hostId, stopped } = this.#context;
    const sources = this.#switchable.get(id) ?? [];
    const holder = sources[0]?.hostId ?? hostId;
    // This member may have been cut off, and another one may have given up the move.
    if (holder !== hostId) await this.#hostOf(holder).confirmHandover(sources, stopped);
    const move = readVolumeOperation(records, id);
    const isSwitchable = this.#switchable.get(id)?.every((copy) => isCurrent(records, copy)) === true;
    if (!isSwitchable || move?.state !== 'running') return this.#switching;
    this.#switchable.delete(id);
    const activations = copiesMadeBy(records, move).map((copy) => {
      const sizeBytes = currentCopy(records, copy.stack, copy.volume)?.sizeBytes ?? 0;
      return activation(records, { ...copy, sizeBytes });
    });
    this.#switching = write([...activations, operationWrite({ ...move, phase: 'switched' })]);
    return this.#switching;
  }

  /** A database that is stopped in its first import would start again with half of its data. */
  #checkFirstStarts({ stack, volumes, hostId }: Move): void {
    const { records, view } = this.#context;
    for (const use of usesOfAll(records, stack, volumes)) {
      const { app } = use;
      const containers = view.containersOf(stack, app.name).filter((c) => c.hostId === hostId && isContainerOf(use, c));
      const [starting] = app.deployments.flatMap((deployment) =>
        firstStarts({ deployment, version: readVersion(records, app, deployment.version), containers }),
      );
      if (starting) throw new ShoalError('conflict', msg('volumes.in-first-start', { name: starting.name }));
    }
  }

  async #transfer(move: Move, task: TaskContext): Promise<void> {
    const { view, clock, waitUntil } = this.#context;
    const { signal, report, host } = task;
    const { volumeFiles, localCopies } = host;
    const { id, stack, toHostId } = move;
    const retrying = <T>(step: () => Promise<T>) => retryTimeouts(this.#context, signal, step);
    const isTargetReady = () =>
      view.recordOf(toHostId)?.engine.state === 'ready' &&
      (view.isWorker(toHostId) || retrying(() => this.#target().hasImages(toHostId, move, id, signal)));
    this.#checkFirstStarts(move);
    await checkTarget(this.#context, stack, move.volumes, toHostId, signal, { waitMs: SLOW_HOST_MS });
    using cleanup = new DisposableStack();
    const ended = cleanup.adopt(new AbortController(), (abort) => abort.abort());
    const transfers: { copy: VolumeCopy; ticket: string }[] = [];
    let [bytes, totalBytes] = [0, 0];
    for (const volume of move.volumes) {
      const copy = await retrying(() => localCopies.current(stack, volume, signal));
      const { sizeBytes } = await retrying(() => volumeFiles.measure(copy.dockerName, signal));
      await localCopies.observe(copy, { sizeBytes });
      totalBytes += sizeBytes;
      transfers.push({
        copy,
        ticket: await this.#requestTicket(move, volume, sizeBytes, AbortSignal.any([signal, ended.signal])),
      });
    }
    report({ totalBytes });
    const pass = async (isFinal: boolean, passSignal = signal, onSent = () => {}) => {
      for (const { copy, ticket } of transfers) {
        const before = bytes;
        const onProgress = (sent: number) => {
          onSent();
          bytes = before + sent;
          report({ bytes, totalBytes: Math.max(bytes, totalBytes) });
        };
        await retrying(() => host.send(copy.dockerName, toHostId, { ticket, isFinal, onProgress }, passSignal));
      }
    };
    const liveStartMs = clock.monotonicMs();
    for (let passes = 0; passes < LIVE_PASSES_MAX; passes++) {
      const startMs = clock.monotonicMs();
      await pass(false);
      if (!(await waitUntil(isTargetReady, PULL_MS, signal))) throw this.#notStarted(move, msg('volumes.timed-out'));
      if (clock.monotonicMs() - startMs < SHORT_PASS_MS) break;
    }
    // rsync sends nothing while it compares files, which can take as long as copying them did.
    const stallMs = SLOW_HOST_MS + clock.monotonicMs() - liveStartMs;
    report({ phase: 'stopping' });
    const sources = transfers.map(({ copy }) => copy);
    await localCopies.whileStopped(sources, signal, async () => {
      report({ phase: 'finalizing' });
      await host.confirmHandover(sources, signal);
      await this.#unlessStalled(move, stallMs, (stalled, onSent) =>
        pass(true, AbortSignal.any([signal, stalled]), onSent),
      );
      report({ totalBytes: bytes });
      await this.#awaitSwitch(move, sources, task);
    });
  }

  /** Creates a copy on the target. A worker's ticket is valid until the signal aborts. */
  async #requestTicket(move: Move, volume: string, sizeBytes: number, signal: AbortSignal): Promise<string> {
    const { id, stack, hostId, toHostId } = move;
    if (!this.#context.view.isWorker(toHostId))
      return this.#target().requestTicket(toHostId, move, { id, volume, sizeBytes }, signal);
    const target = this.#hostOf(toHostId);
    const { dockerName } = await target.localCopies.stage(stack, volume, id, signal);
    return target.receive(dockerName, sizeBytes, hostId, signal);
  }

  /** Gives up a final pass that hangs although both hosts are alive, so that the app does not stay down. */
  async #unlessStalled(move: Move, stallMs: number, pass: (stalled: AbortSignal, onSent: () => void) => Promise<void>) {
    const stall = new AbortController();
    const startTimer = () => this.#context.clock.after(stallMs, () => stall.abort());
    let cancel = startTimer();
    try {
      await pass(stall.signal, () => {
        cancel();
        cancel = startTimer();
      });
    } catch (error) {
      throw stall.signal.aborted ? this.#notStarted(move, msg('volumes.timed-out')) : error;
    } finally {
      cancel();
    }
  }

  /** In the phase `starting`, the stewards of the apps replace the containers. The target asks for the switch at the first start. */
  async #awaitSwitch(move: Move, sources: readonly VolumeCopy[], { signal, report }: TaskContext): Promise<void> {
    const { waitUntil, view } = this.#context;
    this.#switchable.set(move.id, sources);
    try {
      report({ phase: 'starting' });
      const isSwitched = async () => {
        if (this.#appsOf(move).length === 0) await this.switchOver(move.id);
        if (!this.#switchable.has(move.id)) return true;
        const failure = this.#failureOnTarget(move);
        if (failure !== undefined) throw this.#notStarted(move, failure);
        return false;
      };
      if (await waitUntil(isSwitched, START_MS, signal)) return;
      const containers = view.recordOf(move.toHostId)?.containers ?? [];
      const isCreating = this.#appsOf(move).some((use) => containers.some((each) => isContainerOf(use, each)));
      if (!(isCreating && (await waitUntil(isSwitched, SLOW_HOST_MS, signal))))
        throw this.#notStarted(move, msg('volumes.timed-out'));
    } finally {
      if (!this.#switchable.delete(move.id)) await this.#switching;
    }
  }

  async #awaitHealthy(move: Move, { signal, report }: TaskContext): Promise<void> {
    const { records, view, clock, waitUntil, write } = this.#context;
    const { hostId } = move;
    const notHealthy = (reason: Message) =>
      new ShoalError('container-unhealthy', msg('volumes.not-healthy', { host: view.nameOf(move.toHostId), reason }));
    const isHealthy = () => {
      const failure = this.#failureOnTarget(move);
      if (!hasTakenEffect(records, move)) {
        report({ phase: 'starting' });
        throw this.#notStarted(move, failure ?? msg('volumes.start-refused'));
      }
      if (failure !== undefined) throw notHealthy(failure);
      const settled = view.recordOf(move.toHostId)?.containers.filter(isSettled) ?? [];
      return this.#appsOf(move).every(
        (use) => settled.filter((container) => isContainerOf(use, container)).length >= use.numbers.length,
      );
    };
    if (!(await waitUntil(isHealthy, HEALTHY_MS, signal))) throw notHealthy(msg('volumes.timed-out'));
    const sources = copiesMadeBy(records, move).flatMap(({ stack, volume, generation }) =>
      copiesOf(records, stack, volume).filter((copy) => copy.hostId === hostId && copy.generation === generation - 1),
    );
    await write(sources.map((copy) => expiry(copy, clock.nowMs() + KEEP_REPLACED_MS)));
  }

  /** Lists the uses by apps that keep replicas running. */
  #appsOf({ stack, volumes }: Move) {
    return usesOfAll(this.#context.records, stack, volumes).filter(
      ({ app, replicas }) => replicas > 0 && !isAsleep(app) && app.state === 'active',
    );
  }

  #failureOnTarget(move: Move): Message | undefined {
    const { view, stateOf } = this.#context;
    if (stateOf(move.toHostId) !== 'up') return msg('volumes.host-unavailable', { host: view.nameOf(move.toHostId) });
    const apps = this.#appsOf(move);
    const failed = view
      .recordOf(move.toHostId)
      ?.containers.find((c) => c.phase === 'failed' && apps.some((use) => isContainerOf(use, c)));
    return failed?.reason && fromDetail(failed.reason);
  }

  #notStarted({ toHostId }: Move, reason: Message): ShoalError {
    return new ShoalError(
      'create-failed',
      msg('volumes.not-started', { host: this.#context.view.nameOf(toHostId), reason }),
    );
  }
}
