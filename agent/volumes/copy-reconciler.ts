import { ShoalError } from '../../protocol/errors.ts';
import type { ContainerId } from '../../protocol/ids.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { VolumeCopy } from '../../protocol/schemas/volume.ts';
import { controlledAmong } from '../apps/core/restore-pause.ts';
import { timestamp } from '../catalog/core/verdict.ts';
import type { VolumesContext } from './context.ts';
import {
  copiesOf,
  copyKey,
  currentCopy,
  isCurrent,
  isUsable,
  KEEP_REPLACED_MS,
  readVolume,
  readVolumeOperation,
  runningOperationOf,
} from './core/copies.ts';
import { mayBeRestored } from './core/deletions.ts';
import { problemOfCopy } from './core/locations.ts';
import type { LocalCopies } from './local-copies.ts';
import { copyRecords, volumeRecords } from './records.ts';

/** How often a copy with data is checked and measured, at most. */
const CHECK_MS = 15_000;
/** A volume is measured for at most one part in this many of the time. */
const MEASURE_SHARE = 200;
/** A smaller change of size is not worth a catalog write. */
const SIZE_STEP = 0.02;

/** Keeps the records of this host's copies true, and deletes the copies that are no longer needed. */
export class CopyReconciler {
  readonly #context: VolumesContext;
  readonly #copies: LocalCopies;
  /** When each copy is next checked, on the monotonic clock. */
  readonly #dueMs = new Map<string, number>();
  /** For each disposable copy, the last container that was about to be created on it. Docker does not know of that yet. */
  readonly #reserved = new Map<string, { readonly containerId: ContainerId; readonly atMs: number }>();
  /** The disposable copies on which a container has been ready, even if only between two rounds. */
  readonly #started = new Set<string>();
  #isMeasuring = false;

  constructor(context: VolumesContext, copies: LocalCopies) {
    this.#context = context;
    this.#copies = copies;
  }

  reserve({ id }: VolumeCopy, containerId: ContainerId): void {
    this.#reserved.set(id, { containerId, atMs: this.#context.clock.monotonicMs() });
  }

  /** Call this whenever this host's record changes. */
  containersChanged(): void {
    for (const [id, { containerId }] of this.#reserved)
      if (this.#context.findLocalContainer(containerId)?.ready === true) this.#started.add(id);
  }

  async round(): Promise<void> {
    const { records, hostId, view } = this.#context;
    const all = records.list(copyRecords.prefix()).map(({ value }) => value);
    const ids = new Set(all.map(({ id }) => id));
    for (const map of [this.#dueMs, this.#reserved, this.#started])
      for (const id of map.keys()) if (!ids.has(id)) map.delete(id);
    const own = all.filter((copy) => copy.hostId === hostId);
    await this.#each(
      all.filter((copy) => !view.isMember(copy.hostId) && !this.#dueMs.has(copy.id)),
      (copy) => this.#reclaim(copy),
    );
    await this.#each(own, (copy) => this.#reconcile(copy));
    void this.#measureDue(own.filter((copy) => copy.isDisposable !== true && isCurrent(records, copy)));
  }

  /** Keeps or deletes the disposable copies of a group now, because one of its containers was removed. */
  async afterRemove(group: string, containerId: ContainerId): Promise<void> {
    const { records, hostId } = this.#context;
    for (const [id, reserved] of this.#reserved) if (reserved.containerId === containerId) this.#reserved.delete(id);
    const disposable = records
      .list(copyRecords.prefix(group))
      .flatMap(({ value }) => (value.hostId === hostId && value.isDisposable ? value : []));
    await this.#each(disposable, (copy) => this.#reconcile(copy));
  }

  /** One copy's failure must not hold up the others. The next round retries it. */
  async #each(copies: readonly VolumeCopy[], work: (copy: VolumeCopy) => Promise<void>): Promise<void> {
    for (const copy of copies) {
      await work(copy).catch((error: unknown) => {
        if (!(error instanceof ShoalError)) throw error;
        this.#context.log.debug({ volume: copy.dockerName, error }, 'failed to check a volume; will retry');
      });
    }
  }

  /** Takes over a copy that this machine held under an earlier identity. Its generation stays, so a replaced copy stays replaced. */
  async #reclaim(copy: VolumeCopy): Promise<void> {
    const { hostId, name, stopped, events } = this.#context;
    if (await this.#copies.exists(copy, stopped)) {
      await this.#copies.observe(copy, { hostId, hostName: name });
      const message = msg('volumes.event-found', { volume: `${copy.group}/${copy.volume}`, host: name });
      events.record({ kind: 'volume.found', message, group: copy.group, host: hostId });
    }
    this.#dueMs.set(copy.id, 0);
  }

  #reconcile(listed: VolumeCopy): Promise<void> {
    const { records } = this.#context;
    return this.#copies.exclusively(listed.group, [listed.volume], async () => {
      const copy = records.get(copyKey(listed));
      if (copy === undefined || mayBeRestored(records, copy)) return;
      if (this.#isExpired(copy)) {
        await this.#removeContainers(copy, true);
        await this.#delete(copy);
      } else if (copy.generation > 0) {
        if (!isUsable(records, copy)) await this.#removeContainers(copy, false);
        if (copy.isDisposable === true) await this.#settle(copy);
      }
    });
  }

  /** A replaced copy is kept beyond its time while the current one is unavailable, because it may be all that is left. */
  #isExpired(copy: VolumeCopy): boolean {
    const { records, clock, stateOf } = this.#context;
    if (copy.generation === 0) {
      const finishedAt = readVolumeOperation(records, copy.operationId)?.finishedAt;
      return copy.expiresAt !== undefined || Date.parse(finishedAt ?? '') + KEEP_REPLACED_MS <= clock.nowMs();
    }
    const current = currentCopy(records, copy.group, copy.volume);
    const isReplaced = current !== undefined && current.id !== copy.id && problemOfCopy(current, stateOf) === undefined;
    return isReplaced && Date.parse(copy.expiresAt ?? '') <= clock.nowMs();
  }

  async #removeContainers(copy: VolumeCopy, includesCompleted: boolean): Promise<void> {
    const { stopped, removeLocalContainer, records, view } = this.#context;
    const users = await this.#copies.users([copy], stopped);
    if (users.length === 0 || !(await this.#copies.exists(copy, stopped))) return;
    for (const { replica } of users) {
      const placed = replica && view.container(replica.id);
      if (placed !== undefined && controlledAmong(records, [placed]).length === 0) continue;
      if (replica !== undefined && (includesCompleted || replica.phase !== 'completed'))
        removeLocalContainer(replica.id, 'volume replaced');
    }
  }

  /** Keeps a disposable copy for good once it holds data or its app has started on it. Deletes it if it is empty and unused. */
  async #settle(copy: VolumeCopy): Promise<void> {
    const { records, volumeFiles, stopped, clock } = this.#context;
    const volume = readVolume(records, copy.group, copy.volume);
    if (!(await this.#copies.exists(copy, stopped))) return this.#delete(copy);
    // Users first: a container that is removed after the measurement could still write.
    const users = await this.#copies.users([copy], stopped);
    const hasStarted =
      this.#started.has(copy.id) ||
      users.some(({ replica }) => replica?.ready === true || replica?.phase === 'completed');
    const kept = { isDisposable: false, keptSince: timestamp({ nowMs: clock.nowMs() }) };
    if (hasStarted && volume?.image === undefined) return this.#copies.observe(copy, kept);
    const { isEmpty, sizeBytes } = await volumeFiles.measure(copy.dockerName, stopped);
    if (!isEmpty) return this.#copies.observe(copy, { ...kept, sizeBytes });
    if (users.length === 0 && !this.#isReserved(copy) && runningOperationOf(records, volume) === undefined)
      await this.#delete(copy);
  }

  #isReserved({ id }: VolumeCopy): boolean {
    const { findLocalContainer, clock } = this.#context;
    const reserved = this.#reserved.get(id);
    if (reserved === undefined) return false;
    const phase = findLocalContainer(reserved.containerId)?.phase;
    // A new container takes a moment to appear in the host record.
    return phase === undefined ? clock.monotonicMs() - reserved.atMs < 5_000 : phase !== 'failed';
  }

  async #delete(copy: VolumeCopy): Promise<void> {
    const { engine, records, stopped, write } = this.#context;
    const { group, volume } = copy;
    if (await this.#copies.exists(copy, stopped)) await engine.removeVolume(copy.dockerName, stopped);
    const isLast =
      copy.generation > 0 &&
      copiesOf(records, group, volume).every(({ id, generation }) => id === copy.id || generation === 0);
    const isUnwanted = isLast && readVolume(records, group, volume)?.isAutomatic === true;
    const keys = [copyKey(copy), ...(isUnwanted ? [volumeRecords.key(group, volume)] : [])];
    await write(keys.map((key) => ({ key, value: undefined, isFollowUp: true })));
  }

  /** Runs beside the rounds, because measuring a large volume takes minutes. */
  async #measureDue(copies: readonly VolumeCopy[]): Promise<void> {
    const { clock, volumeFiles, stopped } = this.#context;
    if (this.#isMeasuring) return;
    this.#isMeasuring = true;
    await this.#each(
      copies.filter(({ id }) => (this.#dueMs.get(id) ?? 0) <= clock.monotonicMs()),
      async (copy) => {
        const startMs = clock.monotonicMs();
        this.#dueMs.set(copy.id, startMs + CHECK_MS);
        const isMissing = !(await this.#copies.exists(copy, stopped));
        if (isMissing !== (copy.isMissing ?? false)) await this.#copies.observe(copy, { isMissing });
        if (isMissing) return;
        const { sizeBytes } = await volumeFiles.measure(copy.dockerName, stopped);
        this.#dueMs.set(copy.id, startMs + Math.max(CHECK_MS, MEASURE_SHARE * (clock.monotonicMs() - startMs)));
        if (Math.abs(sizeBytes - (copy.sizeBytes ?? -1)) > sizeBytes * SIZE_STEP)
          await this.#copies.observe(copy, { sizeBytes });
      },
    );
    this.#isMeasuring = false;
  }
}
