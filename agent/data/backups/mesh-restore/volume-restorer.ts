import type { HostId } from '../../../../protocol/ids.ts';
import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import { isRestore } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import type { RestoredData } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import type { OperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { ActiveCopy, VolumeCopy } from '../../../../protocol/schemas/storage/volume.ts';
import { isAsleep } from '../../../../protocol/stacks/sleep.ts';
import { RecordIndex } from '../../../foundation/catalog/record-index.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import { type Result, watch } from '../../../foundation/lib/controllers/controller.ts';
import { elapsedMs } from '../../../foundation/lib/elapsed.ts';
import { currentCopy, isActive, isCurrent, runningOperationOf } from '../../../storage/volumes/core/copies.ts';
import { changeCopies } from '../../../storage/volumes/core/copy-writes.ts';
import { isContainerOf, linkedVolumes, usesOfAll } from '../../../storage/volumes/core/mounts.ts';
import { isVolumeWork, volumesOf } from '../../../storage/volumes/core/operations.ts';
import { copyRecords, stewardKeyOf } from '../../../storage/volumes/records.ts';
import { isStackStopped } from '../../../workloads/apps/core/stopped-stacks.ts';
import { withReplayServer } from '../wal/core/chains.ts';
import type { MeshRestoreDeps } from './deps.ts';

const ACTOR = { id: 'shoal', role: 'admin' } as const;
const CHECK_MS = 10_000;
/** A failed restore is repeated after this time, which doubles with each failure. */
const RETRY_MS = { first: 10_000, max: 30 * 60_000 };
const MOVE_RETRY_MS = 5 * 60_000;
const HOSTS_NAMED_MAX = 3;

type PendingCopy = ActiveCopy & { readonly backup: string; readonly data: RestoredData };

/** What happens next to volumes that replicas mount together. */
type Step =
  | { readonly kind: 'restore'; readonly pending: readonly PendingCopy[]; readonly hostId: HostId }
  | { readonly kind: 'move'; readonly volume: string; readonly hostId: HostId }
  /** An operation is running, or the replicas are about to start. */
  | { readonly kind: 'busy' }
  | { readonly kind: 'blocked'; readonly reason: Message }
  /** Each has its data, or waits for a user. */
  | { readonly kind: 'done' };

/**
 * Fills the volumes of a restored mesh. Each has a *placeholder*: a current copy on a host of the old mesh, which keeps its replicas
 * from starting until another copy replaces it. All state is in the catalog, so any steward can continue.
 */
export class VolumeRestorer {
  readonly #deps: MeshRestoreDeps;
  readonly #byStack: RecordIndex<VolumeCopy>;
  /** The operations on each volume, by `STACK/VOLUME`. */
  readonly #operations: RecordIndex<OperationRecord>;
  /** The hosts on which this steward has started the restore of a volume, by the id of its placeholder. */
  readonly #attempts = new Map<string, { count: number; hostIds: HostId[] }>();

  constructor(deps: MeshRestoreDeps) {
    this.#deps = deps;
    const { catalog, controllers, runningOperations, hostChanges } = deps;
    this.#byStack = new RecordIndex(catalog, copyRecords.prefix(), (copy) =>
      isActive(copy) && copy.awaited ? [copy.stack] : [],
    );
    this.#operations = new RecordIndex(catalog, operationRecords.prefix(), (operation) =>
      isVolumeWork(operation) ? volumesOf(operation).map((name) => `${operation.stack}/${name}`) : [],
    );
    const ifAwaiting = (stack = '') => (this.#byStack.get(stack).length > 0 ? [stack] : []);
    controllers.define({
      name: 'restored-volumes',
      watches: [
        watchRecords(catalog, [copyRecords], (key) => ifAwaiting(key.split('/')[1])),
        runningOperations.watch(isVolumeWork, ({ stack }) => ifAwaiting(stack)),
        watch(hostChanges.status, () => this.#byStack.terms()),
      ],
      keys: () => this.#byStack.terms(),
      stewardKey: stewardKeyOf,
      requires: ['synced', 'host-records', 'connected'],
      debounceMs: 500,
      concurrency: 2,
      reconcile: (stack, signal) => this.#reconcile(stack, signal),
    });
  }

  /** Lists the placeholders of one stack or of all stacks. Those of volumes that are mounted together form one unit. */
  units(only?: string): ActiveCopy[][] {
    return (only === undefined ? this.#byStack.terms().sort() : [only]).flatMap((stack) => {
      const placeholders = this.#byStack.get(stack).flatMap(({ value }) => (isActive(value) ? value : []));
      const firstOf = ({ volume }: VolumeCopy) => linkedVolumes(this.#deps.records, stack, volume).sort()[0];
      return [...Map.groupBy(placeholders, firstOf).values()];
    });
  }

  async nextStep(unit: readonly ActiveCopy[], signal: AbortSignal): Promise<Step> {
    const { records, clock } = this.#deps;
    const operations = unit.flatMap((copy) => this.#lastOperationOn(copy) ?? []);
    if (operations.some(({ state }) => state === 'running')) return { kind: 'busy' };
    const pending = unit.flatMap((copy) =>
      isCurrent(records, copy) && copy.awaited?.source ? { ...copy, ...copy.awaited.source } : [],
    );
    const [next] = pending;
    if (next === undefined) return this.#afterRestore(unit, signal);
    const { count = 0, hostIds: tried = [] } = this.#attempts.get(next.id) ?? {};
    const failed = operations.find(
      (each) =>
        isRestore(each) &&
        each.input.volumes.some(({ replaces }) => replaces === next.id) &&
        each.state !== 'succeeded',
    );
    const delayMs = failed?.problem?.code === 'cancelled' ? RETRY_MS.max : RETRY_MS.first * 2 ** Math.max(0, count - 1);
    const choice = await this.#chooseHost(next, tried, signal);
    const isNewHost = 'hostId' in choice && count > 0 && !tried.includes(choice.hostId) && failed?.state === 'failed';
    if (failed && !isNewHost && elapsedMs(clock, failed.finishedAt ?? '') < Math.min(delayMs, RETRY_MS.max)) {
      const reason = failed.problem ? fromDetail(failed.problem) : msg('apps.cancelled');
      return { kind: 'blocked', reason: msg('offsite-restore.restore-failed', { reason }) };
    }
    return 'reason' in choice ? { kind: 'blocked', ...choice } : { kind: 'restore', pending, ...choice };
  }

  #lastOperationOn({ stack, volume: name }: VolumeCopy): OperationRecord | undefined {
    return (
      runningOperationOf(this.#deps.records, { stack, name }) ?? this.#operations.get(`${stack}/${name}`).at(-1)?.value
    );
  }

  /** Other replicas may have filled the host while the data was restored. The data then moves to a host that has room. */
  async #afterRestore(unit: readonly VolumeCopy[], signal: AbortSignal): Promise<Step> {
    const { records, view, volumeHosts, clock } = this.#deps;
    const [first] = unit;
    const copy = first && currentCopy(records, first.stack, first.volume);
    if (copy === undefined || unit.some((each) => isCurrent(records, each))) return { kind: 'done' };
    const { stack, volume } = copy;
    const uses = usesOfAll(records, stack, linkedVolumes(records, stack, volume)).filter(
      ({ app, replicas }) => (app.mode ?? 'replicated') === 'replicated' && replicas > 0 && !isAsleep(app),
    );
    const hasStarted = uses.some((use) => view.containersOf(stack, use.app.name).some((c) => isContainerOf(use, c)));
    if (uses.length === 0 || hasStarted || isStackStopped(records, stack)) return { kind: 'done' };
    const last = this.#lastOperationOn(copy);
    if (last?.state !== 'succeeded' && elapsedMs(clock, last?.finishedAt ?? '') < MOVE_RETRY_MS)
      return { kind: 'busy' };
    if ((await volumeHosts.whyUnfit(stack, volume, copy.hostId, signal)) === undefined) return { kind: 'busy' };
    for (const hostId of volumeHosts.rank(stack, volume).filter((other) => other !== copy.hostId))
      if ((await volumeHosts.whyUnfit(stack, volume, hostId, signal)) === undefined)
        return { kind: 'move', volume, hostId };
    return { kind: 'busy' };
  }

  /** Returns a host that can run the volume's replicas. One on which the restore has failed comes last. */
  async #chooseHost(
    { stack, volume }: VolumeCopy,
    tried: readonly HostId[],
    signal: AbortSignal,
  ): Promise<{ hostId: HostId } | { reason: Message }> {
    const { records, view, volumeHosts } = this.#deps;
    const held = linkedVolumes(records, stack, volume)
      .flatMap((name) => currentCopy(records, stack, name) ?? [])
      .find(({ awaited, hostId }) => awaited === undefined && view.isHost(hostId));
    if (held !== undefined) return { hostId: held.hostId };
    const reasons: Message[] = [];
    const hostIds = volumeHosts.rank(stack, volume).filter((hostId) => view.isHost(hostId));
    for (const hostId of hostIds.sort((a, b) => tried.indexOf(a) - tried.indexOf(b))) {
      const reason = await volumeHosts.whyUnfit(stack, volume, hostId, signal);
      if (reason === undefined) return { hostId };
      reasons.push(reason);
    }
    return {
      reason: msg('common.lines', { lines: [msg('offsite-restore.no-host'), ...reasons.slice(0, HOSTS_NAMED_MAX)] }),
    };
  }

  async #reconcile(stack: string, signal: AbortSignal): Promise<Result> {
    const { records, steward } = this.#deps;
    const errors: unknown[] = [];
    let isFinished = true;
    for (const unit of this.units(stack)) {
      const step = await this.nextStep(unit, signal);
      signal.throwIfAborted();
      isFinished &&= step.kind === 'done';
      if (step.kind === 'restore' || step.kind === 'move')
        await this.#start(stack, step, signal).catch((error: unknown) => errors.push(error));
      const replaced = step.kind === 'done' ? unit.filter((copy) => !isCurrent(records, copy)) : [];
      if (replaced.length === 0) continue;
      await steward.change(stewardKeyOf(stack), () =>
        replaced.flatMap((copy) => (isCurrent(records, copy) ? [] : changeCopies(records, { do: 'release', copy }))),
      );
      for (const { id } of replaced) this.#attempts.delete(id);
    }
    if (errors.length > 0) throw errors[0];
    return isFinished ? undefined : { requeueAfterMs: CHECK_MS };
  }

  async #start(stack: string, step: Extract<Step, { hostId: HostId }>, signal: AbortSignal): Promise<void> {
    const { runner, records } = this.#deps;
    const { hostId } = step;
    const context = { actor: ACTOR, signal };
    if (step.kind === 'move')
      return void (await runner.run({ kind: 'volume.move', stack, volume: step.volume, toHostId: hostId }, context));
    const volumes = step.pending.map(({ volume, data, id: replaces }) => ({
      stack,
      volume,
      hostId,
      data: data.replay ? { ...data, replay: withReplayServer(records, data.replay) } : data,
      replaces,
    }));
    const { id = '', backup } = step.pending[0] ?? {};
    await runner.run({ kind: 'backup.restore', stack, ...(backup && { backup }), volumes }, context);
    const { count = 0, hostIds = [] } = this.#attempts.get(id) ?? {};
    this.#attempts.set(id, {
      count: count + 1,
      hostIds: [...hostIds.filter((other) => other !== step.hostId), step.hostId],
    });
  }
}
