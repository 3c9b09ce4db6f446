import type { HostId } from '../../../protocol/ids.ts';
import type { HostIntent } from '../../../protocol/schemas/foundation/host.ts';
import type { WorkerAssignment } from '../../../protocol/schemas/foundation/worker.ts';
import type { Catalog } from '../catalog/catalog.ts';
import type { RecordKey } from '../catalog/core/record-kind.ts';
import { type HostAbilities, MEMBER_ABILITIES, WORKER_ABILITIES } from './core/host-abilities.ts';
import { type AppFilter, appsRunBy } from './core/worker-rules.ts';
import { assignmentRecords, evictionRecords, hostIntentRecords, memberRecords } from './records.ts';

export interface AdmissionViewDeps {
  readonly catalog: Catalog;
  /** The host whose view this is. */
  readonly hostId?: HostId;
  readonly isWorkerHost?: boolean | undefined;
}

/** The part of `MeshView` that reads from the catalog what a host is, and what it is trusted with. */
export class AdmissionView {
  /** This host's id if it is a worker. It knows that from its data directory, whatever its view contains. */
  protected readonly ownWorkerId: HostId | undefined;
  readonly #catalog: Catalog;

  constructor(deps: AdmissionViewDeps) {
    this.#catalog = deps.catalog;
    this.ownWorkerId = deps.isWorkerHost ? deps.hostId : undefined;
  }

  isEvicted(hostId: string): boolean {
    return this.#catalog.get(evictionRecords.key(hostId as HostId)) !== undefined;
  }

  /** Checks whether a host is a full member or a worker. */
  isHost(hostId: string): boolean {
    return this.#catalog.get(memberRecords.key(hostId as HostId)) !== undefined && !this.isEvicted(hostId);
  }

  /** Checks whether a host joined as a worker. It stays true after an eviction. Most code needs {@link abilitiesOf} instead. */
  isWorker(hostId: string): boolean {
    if (hostId === this.ownWorkerId) return true;
    return this.#catalog.get(memberRecords.key(hostId as HostId))?.value.worker !== undefined;
  }

  isMember(hostId: string): boolean {
    return this.isHost(hostId) && !this.isWorker(hostId);
  }

  /** Returns what a host can do. An eviction does not change it, and an unknown host counts as a member: see {@link isHost}. */
  abilitiesOf(hostId: string): HostAbilities {
    return this.isWorker(hostId) ? WORKER_ABILITIES : MEMBER_ABILITIES;
  }

  /** Returns the host that runs the tasks on a host's data: that host if it can, and otherwise the member `standIn`. */
  taskHostOf(hostId: HostId, standIn: HostId): HostId {
    return this.abilitiesOf(hostId).canRunDataTasks ? hostId : standIn;
  }

  /** Checks whether the records that say what a host may run are readable. Otherwise it gets no new replica, and keeps those it has. */
  hasReadableRules(hostId: HostId): boolean {
    const keys: RecordKey<unknown>[] = [memberRecords.key(hostId), hostIntentRecords.key(hostId)];
    return keys.every((key) => this.#catalog.read(key).state !== 'unreadable');
  }

  /** Returns the labels, cordon and drain that operators have set for a host. */
  intentOf(hostId: HostId): HostIntent | undefined {
    return this.#catalog.get(hostIntentRecords.key(hostId))?.value;
  }

  /** Checks whether a host may know and report anything about an app: it is a full member, or a worker that has run the app. */
  hasRun(hostId: HostId, app: AppFilter): boolean {
    return !this.isWorker(hostId) || appsRunBy(this.#catalog, hostId, app).length > 0;
  }

  /** Returns the replicas that stewards have awarded to a worker. */
  assignmentsOn(hostId: HostId): readonly WorkerAssignment[] {
    return this.#catalog.listReadable(assignmentRecords.prefix(hostId)).map(({ value }) => value);
  }
}
