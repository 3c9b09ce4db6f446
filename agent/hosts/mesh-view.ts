import type { ContainerId, HostId, OperationId } from '../../protocol/ids.ts';
import type { Container, ContainerState, HostIntent, HostRecord, Liveness } from '../../protocol/schemas/host.ts';
import type { Catalog } from '../catalog/catalog.ts';
import type { Clock } from '../lib/clock.ts';
import { stewardOf } from '../mesh/core/rendezvous.ts';
import type { LivenessView } from '../mesh/mesh-service.ts';
import { effectiveStatusOf, type MeshConditions, type PlacedContainer } from './core/placed-container.ts';
import { evictionRecords, hostIntentRecords, memberRecords, rebalanceRecord } from './records.ts';

/** Keys whose steward is remembered. */
const STEWARDS_MAX = 10_000;
/** A host that is back says this soon what runs there; agents of earlier releases may have nothing new to say. Milliseconds. */
const SILENCE_MAX_MS = 10_000;
const CONTAINER_PREFIX_MIN = 6;

/** What one host looks like from this member. */
export interface HostView {
  readonly hostId: HostId;
  readonly name: string;
  readonly status: Liveness;
  /** When this member saw the status change. Milliseconds since the epoch. */
  readonly sinceMs: number;
  readonly incarnation: number;
  /** Facts and start-up labels, then operators' labels on top. */
  readonly labels: Readonly<Record<string, string>>;
  readonly cordoned: boolean;
  /** The operation that empties it. */
  readonly drainedBy: OperationId | undefined;
  readonly drainedAt: string | undefined;
  /** Absent until its first record arrives. */
  readonly record: HostRecord | undefined;
}

/**
 * Joins the three truths into what people and controllers look at: who is admitted (catalog), who is alive
 * (membership), what runs (host records). Holds the newest host records; indexed by app for the controllers.
 *
 * It is read far more often than any of them changes, so what is made from them is kept until one does.
 */
export class MeshView {
  readonly #catalog: Catalog;
  readonly #liveness: LivenessView;
  readonly #clock: Clock;
  readonly #startedAtMs: number;
  readonly #records = new Map<HostId, HostRecord>();
  /** Per host: its containers by `group/app`, so that a controller reads only what is its own. */
  readonly #byApp = new Map<HostId, ReadonlyMap<string, readonly ContainerState[]>>();
  /** Hosts whose engine does not answer, and since when this member knows it. Milliseconds of the monotonic clock. */
  readonly #engineAwaySinceMs = new Map<HostId, number>();

  /** Hosts that were lost and have not said since what runs there. `sinceMs` by the monotonic clock. */
  readonly #silent = new Map<HostId, { readonly incarnation: number; readonly sinceMs: number }>();

  // Made from the above and dropped when it changes.
  readonly #views = new Map<HostId, HostView>();
  readonly #shown = new Map<HostId, readonly Container[]>();
  #members: readonly HostId[] | undefined;
  #alive: readonly HostId[] | undefined;
  readonly #stewards = new Map<string, HostId | undefined>();
  #hosts: readonly HostView[] | undefined;
  #containers: readonly Container[] | undefined;

  constructor(deps: { catalog: Catalog; liveness: LivenessView; clock: Clock }) {
    this.#catalog = deps.catalog;
    this.#liveness = deps.liveness;
    this.#clock = deps.clock;
    this.#startedAtMs = deps.clock.monotonicMs();
    deps.catalog.onChange((changed) => this.#onCatalogChanged(changed));
  }

  /** @param incarnation of the host when it said so */
  setRecord(record: HostRecord, incarnation: number): void {
    this.#records.set(record.hostId, record);
    this.#byApp.set(
      record.hostId,
      Map.groupBy(record.containers, (c) => `${c.group}/${c.app}`),
    );
    if (record.engine.state === 'ready') {
      this.#engineAwaySinceMs.delete(record.hostId);
      if (incarnation > (this.#silent.get(record.hostId)?.incarnation ?? 0)) this.#silent.delete(record.hostId);
    } else if (!this.#engineAwaySinceMs.has(record.hostId)) {
      this.#engineAwaySinceMs.set(record.hostId, this.#clock.monotonicMs());
    }
    this.#drop(record.hostId);
  }

  /** To be called when a member's status or incarnation changed. */
  livenessChanged(hostId: HostId): void {
    const { status, incarnation } = this.#liveness.status(hostId);
    if (status === 'dead') {
      const sinceMs = this.#silent.get(hostId)?.sinceMs ?? this.#clock.monotonicMs();
      this.#silent.set(hostId, { incarnation, sinceMs });
    }
    // One that is only suspected counts as before.
    if (this.#alive?.includes(hostId) !== isUp(status)) {
      this.#alive = undefined;
      this.#stewards.clear();
    }
    this.#drop(hostId);
  }

  /** For a host that was evicted. */
  forget(hostId: HostId): void {
    this.#records.delete(hostId);
    this.#byApp.delete(hostId);
    this.#engineAwaySinceMs.delete(hostId);
    this.#silent.delete(hostId);
    this.#drop(hostId);
  }

  /** What operators want of a host. */
  intentOf(hostId: HostId): HostIntent | undefined {
    return this.#catalog.get(hostIntentRecords.key(hostId))?.value;
  }

  /** `group/app` of every managed container of this host. */
  appsOn(hostId: HostId): readonly string[] {
    return [...(this.#byApp.get(hostId)?.keys() ?? [])];
  }

  recordOf(hostId: HostId): HostRecord | undefined {
    return this.#records.get(hostId);
  }

  /** Where to reach a member's agent, its own newest word first. Multiaddrs without the peer id. */
  addressesOf(hostId: HostId): readonly string[] {
    const admitted = this.#catalog.get(memberRecords.key(hostId))?.value.addresses ?? [];
    return [...new Set([...(this.#records.get(hostId)?.addresses ?? []), ...admitted])];
  }

  isEvicted(hostId: string): boolean {
    return this.#catalog.get(evictionRecords.key(hostId as HostId)) !== undefined;
  }

  isMember(hostId: string): boolean {
    return this.#catalog.get(memberRecords.key(hostId as HostId)) !== undefined && !this.isEvicted(hostId);
  }

  /** Admitted and not evicted, by host id. */
  memberIds(): readonly HostId[] {
    this.#members ??= this.#catalog
      .list(memberRecords.prefix())
      .map((member) => member.value.hostId as HostId)
      .filter((hostId) => !this.isEvicted(hostId));
    return this.#members;
  }

  /** Members to ask, wait for and count on: alive, or only suspected. By host id. */
  aliveIds(): readonly HostId[] {
    this.#alive ??= this.memberIds().filter((hostId) => isUp(this.#liveness.status(hostId).status));
    return this.#alive;
  }

  /** The member in charge of a key, among those of {@link aliveIds}. */
  stewardOf(key: string): HostId | undefined {
    const known = this.#stewards.get(key);
    if (known !== undefined) return known;
    if (this.#stewards.size >= STEWARDS_MAX) this.#stewards.clear();
    const steward = stewardOf(key, this.aliveIds());
    this.#stewards.set(key, steward);
    return steward;
  }

  /** Returns a host's name, or its id if it is not a member. */
  nameOf(hostId: HostId): string {
    return this.host(hostId)?.name ?? hostId;
  }

  /** Returns the other live members. Other zones come first, so that a second copy survives the loss of a zone. Suspects come last. */
  replicationTargets(self: HostId): readonly HostId[] {
    const ownZone = this.host(self)?.labels.zone;
    const penalty = (hostId: HostId): number => {
      const host = this.host(hostId);
      return (host?.status === 'alive' ? 0 : 2) + (host?.labels.zone === ownZone ? 1 : 0);
    };
    return this.aliveIds()
      .filter((hostId) => hostId !== self)
      .sort((a, b) => penalty(a) - penalty(b));
  }

  /** What a controller must know of the mesh around it before it acts. */
  conditions(): MeshConditions {
    const members = this.memberIds();
    const isUnseen = (hostId: HostId): boolean =>
      !this.#records.has(hostId) && this.#liveness.status(hostId).status !== 'left';
    return {
      isolated: this.#liveness.isIsolated(),
      majority: this.aliveIds().length * 2 > members.length,
      unseenMs: members.some(isUnseen) ? this.#clock.monotonicMs() - this.#startedAtMs : undefined,
      mustLeave: this.#mustLeave(),
      takesContainers: (hostId) => {
        const host = this.host(hostId);
        return host !== undefined && !host.cordoned && host.drainedBy === undefined;
      },
    };
  }

  #mustLeave(): MeshConditions['mustLeave'] {
    const moved = new Set<ContainerId>(this.#catalog.get(rebalanceRecord.key())?.value.moves);
    // A drain may be known to be over before the last container of the host is known to be gone.
    const isLeft = (host: HostView | undefined) => host?.drainedBy !== undefined || host?.drainedAt !== undefined;
    return ({ id, hostId }) => moved.has(id) || isLeft(this.host(hostId));
  }

  host(hostId: HostId): HostView | undefined {
    const known = this.#views.get(hostId);
    if (known !== undefined) return known;
    const member = this.#catalog.get(memberRecords.key(hostId));
    if (member === undefined || this.isEvicted(hostId)) return undefined;
    const intent = this.intentOf(hostId);
    const record = this.#records.get(hostId);
    const view: HostView = {
      hostId,
      name: record?.name ?? member.value.name,
      ...this.#liveness.status(hostId),
      labels: { ...record?.labels, ...intent?.labels },
      cordoned: intent?.cordoned ?? false,
      drainedBy: intent?.drain?.operationId,
      drainedAt: intent?.drainedAt,
      record,
    };
    this.#views.set(hostId, view);
    return view;
  }

  /** Every admitted host, by name. */
  hosts(): readonly HostView[] {
    this.#hosts ??= this.memberIds()
      .flatMap((hostId) => this.host(hostId) ?? [])
      .sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : a.hostId < b.hostId ? -1 : 1));
    return this.#hosts;
  }

  /** Every managed container of every admitted host, also of lost ones. */
  containers(): readonly Container[] {
    this.#containers ??= this.hosts().flatMap((host) => this.#containersOn(host));
    return this.#containers;
  }

  /** By its id or name, or by a beginning of one that no other has. */
  container(idOrName: string): Container | undefined {
    const all = this.containers();
    const exact = all.find((c) => c.id === idOrName || c.name === idOrName);
    if (exact !== undefined || idOrName.length < CONTAINER_PREFIX_MIN) return exact;
    const matches = all.filter((c) => c.id.startsWith(idOrName) || c.name.startsWith(idOrName));
    return matches.length === 1 ? matches[0] : undefined;
  }

  /** Containers carrying this app's name, whatever its uid. */
  containersOf(group: string, app: string): readonly PlacedContainer[] {
    const found: PlacedContainer[] = [];
    for (const [hostId, byApp] of this.#byApp) {
      const containers = byApp.get(`${group}/${app}`);
      if (containers === undefined || !this.isMember(hostId)) continue;
      const standing = this.effectiveStatusOf(hostId);
      for (const container of containers) found.push({ ...container, hostId, ...standing });
    }
    return found;
  }

  /** How a host stands for what runs on it. One that is back counts as lost until it says what does. */
  effectiveStatusOf(hostId: HostId): Pick<PlacedContainer, 'hostStatus' | 'hostLostMs'> {
    const { status, sinceMs } = this.#liveness.status(hostId);
    const statusMs = Math.max(0, this.#clock.nowMs() - sinceMs);
    const nowMs = this.#clock.monotonicMs();
    const engineAwaySinceMs = this.#engineAwaySinceMs.get(hostId);
    const silent = this.#silent.get(hostId);
    const isSilent = silent !== undefined && (engineAwaySinceMs !== undefined || statusMs < SILENCE_MAX_MS);
    if (isUp(status) && isSilent) return effectiveStatusOf('dead', nowMs - silent.sinceMs, 0);
    return effectiveStatusOf(status, statusMs, nowMs - (engineAwaySinceMs ?? nowMs));
  }

  #containersOn({ hostId, name, status, record }: HostView): readonly Container[] {
    const known = this.#shown.get(hostId);
    if (known !== undefined) return known;
    const place = { hostId, hostName: name, hostStatus: status };
    const engine = record?.engine.state === 'unreachable' ? { hostEngine: 'unreachable' as const } : {};
    const shown = (record?.containers ?? []).map((container) => ({ ...container, ...place, ...engine }));
    this.#shown.set(hostId, shown);
    return shown;
  }

  #onCatalogChanged(changed: readonly string[]): void {
    const isAdmission = (key: string) => memberRecords.owns(key) || evictionRecords.owns(key);
    if (changed.some(isAdmission)) {
      this.#members = undefined;
      this.#alive = undefined;
      this.#stewards.clear();
      this.#views.clear();
      this.#shown.clear();
      this.#hosts = undefined;
      this.#containers = undefined;
    }
    for (const key of changed) {
      if (hostIntentRecords.owns(key)) this.#drop(key.slice(hostIntentRecords.prefix().length) as HostId);
    }
  }

  /** Something about this host changed. */
  #drop(hostId: HostId): void {
    this.#views.delete(hostId);
    this.#shown.delete(hostId);
    this.#hosts = undefined;
    this.#containers = undefined;
  }
}

const isUp = (status: Liveness): boolean => status === 'alive' || status === 'suspect';
