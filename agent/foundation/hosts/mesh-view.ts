import { hasLeft, isAlive, isDead, isUp } from '../../../protocol/foundation/host-status.ts';
import { isReservedForOther } from '../../../protocol/foundation/private-cluster.ts';
import { WORKER_LABEL } from '../../../protocol/foundation/worker-labels.ts';
import type { ContainerId, HostId, OperationId } from '../../../protocol/ids.ts';
import type { HostFault } from '../../../protocol/schemas/foundation/health.ts';
import type { Container, ContainerState, HostRecord, Liveness } from '../../../protocol/schemas/foundation/host.ts';
import { BEHIND_NAT_LABEL, WAS_REACHABLE_LABEL } from '../../../protocol/schemas/foundation/reachability.ts';
import type { WorkerRole } from '../../../protocol/schemas/foundation/worker.ts';
import { type HostPath, shortIdOf } from '../../../protocol/schemas/traffic/nat-paths.ts';
import { type Catalog, catalogViewOf } from '../catalog/catalog.ts';
import { ifReadable } from '../catalog/core/reading.ts';
import type { Clock } from '../lib/clock.ts';
import { compareText } from '../lib/core/order.ts';
import { isStewardOf, stewardOf } from '../mesh/core/rendezvous.ts';
import type { LivenessView } from '../mesh/mesh-service.ts';
import { AddressView, type AddressViewDeps } from './address-view.ts';
import { hostFaultOf } from './core/host-health.ts';
import { pathBetween } from './core/path-between.ts';
import { type MeshConditions, mayBeRunning, type PlacedContainer } from './core/placed-container.ts';
import { mayRunOn } from './core/worker-rules.ts';
import { EffectiveStatuses } from './effective-statuses.ts';
import {
  assignmentRecords,
  evictionRecords,
  hostIntentRecords,
  memberRecords,
  reachabilityRecords,
  rebalanceRecord,
} from './records.ts';

/** The maximum number of keys in the steward cache. */
const STEWARD_CACHE_MAX = 10_000;
const CONTAINER_PREFIX_MIN = 6;
/** With more, each restart of an agent would change the record of every member. */
const WITNESSES = 3;

/** A host as this member sees it. */
export interface HostView {
  readonly hostId: HostId;
  readonly name: string;
  /** Present for a worker. */
  readonly worker?: WorkerRole | undefined;
  readonly status: Liveness;
  /** When this member saw the status change. Milliseconds since the epoch. */
  readonly sinceMs: number;
  readonly incarnation: number;
  /** The labels that the host reports, overridden by those that operators have set. */
  readonly labels: Readonly<Record<string, string>>;
  readonly cordoned: boolean;
  /** The operation that is draining the host. */
  readonly drainedBy: OperationId | undefined;
  readonly drainedAt: string | undefined;
  readonly pricePerHour?: number | undefined;
  /** Undefined until the first host record arrives. */
  readonly record: HostRecord | undefined;
}

export interface MeshViewDeps extends AddressViewDeps {
  readonly liveness: LivenessView;
  readonly clock: Clock;
}

/**
 * Combines three sources into one view of the mesh: admitted hosts (the catalog), their liveness (membership) and their containers
 * (host records). It stores the latest record of each host.
 *
 * Reads are far more frequent than changes, so derived lists are cached until one of their sources changes.
 */
export class MeshView extends AddressView {
  readonly #catalog: Catalog;
  readonly #liveness: LivenessView;
  readonly #clock: Clock;
  readonly #startedAtMs: number;
  readonly #records = new Map<HostId, HostRecord>();
  /** Each host's containers, indexed by `stack/app` so that an app's controller does not scan all containers. */
  readonly #byApp = new Map<HostId, ReadonlyMap<string, readonly ContainerState[]>>();
  readonly #statuses: EffectiveStatuses;

  // Caches, cleared when their sources change.
  readonly #views = new Map<HostId, HostView>();
  readonly #containersByHost = new Map<HostId, readonly Container[]>();
  #members: readonly HostId[] | undefined;
  #alive: readonly HostId[] | undefined;
  #hostIds: readonly HostId[] | undefined;
  #liveHostIds: readonly HostId[] | undefined;
  #stewardIds: readonly HostId[] | undefined;
  readonly #stewards = new Map<string, HostId | undefined>();
  #hosts: readonly HostView[] | undefined;
  #containers: readonly Container[] | undefined;

  constructor(deps: MeshViewDeps) {
    super(deps);
    this.#catalog = deps.catalog;
    this.#liveness = deps.liveness;
    this.#clock = deps.clock;
    this.#startedAtMs = deps.clock.monotonicMs();
    this.#statuses = new EffectiveStatuses(deps);
    deps.catalog.onChange((changed) => this.#onCatalogChanged(changed));
  }

  /** Stores a host record. `incarnation` is the host's incarnation when it published the record. */
  setRecord(record: HostRecord, incarnation: number): void {
    if (record.isDiskFailing !== this.#records.get(record.hostId)?.isDiskFailing) this.#forgetStewards();
    this.#records.set(record.hostId, record);
    this.assumeContainers(record.hostId, record.containers);
    this.#statuses.setRecord(record, incarnation);
    this.#invalidate(record.hostId);
  }

  /** Sets the containers that planners count on a host. */
  assumeContainers(hostId: HostId, containers: readonly ContainerState[]): void {
    this.#byApp.set(
      hostId,
      Map.groupBy(containers, (c) => `${c.stack}/${c.app}`),
    );
  }

  /** Must be called when a member's status or incarnation changes. */
  livenessChanged(hostId: HostId): void {
    const { status } = this.#liveness.status(hostId);
    this.#statuses.livenessChanged(hostId);
    // Otherwise the host would seem to be shutting down from its next boot until its first record.
    const record = this.#records.get(hostId);
    if (hasLeft(status) && record?.isShuttingDown) this.#records.set(hostId, { ...record, isShuttingDown: false });
    // A change between alive and suspect leaves the list of live members, and so the stewards, as they are.
    if (this.#liveHostIds?.includes(hostId) !== isUp(status)) this.#liveHostIds = undefined;
    if (!this.isWorker(hostId) && this.#alive?.includes(hostId) !== isUp(status)) {
      this.#alive = undefined;
      this.#forgetStewards();
    }
    this.#invalidate(hostId);
  }

  /** Removes everything that is stored about an evicted host. */
  forget(hostId: HostId): void {
    this.#records.delete(hostId);
    this.#byApp.delete(hostId);
    this.#statuses.forget(hostId);
    this.#invalidate(hostId);
  }

  /** Returns the labels that a host has in addition to those in its record. */
  addedLabelsOf(hostId: HostId): Readonly<Record<string, string>> {
    const { isBehindNat, wasReachable } = this.reachabilityOf(hostId);
    return {
      ...this.intentOf(hostId)?.labels,
      ...(this.isWorker(hostId) && { [WORKER_LABEL]: 'true' }),
      ...(isBehindNat && { [BEHIND_NAT_LABEL]: 'true' }),
      ...(wasReachable && { [WAS_REACHABLE_LABEL]: 'true' }),
    };
  }

  /** Returns the `stack/app` of every app that has a container on the host. */
  appsOn(hostId: HostId): readonly string[] {
    return [...(this.#byApp.get(hostId)?.keys() ?? [])];
  }

  recordOf(hostId: HostId): HostRecord | undefined {
    return this.#records.get(hostId);
  }

  /** Returns the members and workers that were admitted and not evicted, sorted by id. */
  hostIds(): readonly HostId[] {
    this.#hostIds ??= this.#catalog
      .list(memberRecords.prefix())
      .map((member) => member.value.hostId as HostId)
      .filter((hostId) => !this.isEvicted(hostId));
    return this.#hostIds;
  }

  /** Returns the members and workers that are alive or only suspect, sorted by id. */
  liveHostIds(): readonly HostId[] {
    this.#liveHostIds ??= this.hostIds().filter((hostId) => isUp(this.#liveness.status(hostId).status));
    return this.#liveHostIds;
  }

  /** Returns the full members, sorted by id. */
  memberIds(): readonly HostId[] {
    this.#members ??= this.hostIds().filter((hostId) => !this.isWorker(hostId));
    return this.#members;
  }

  /** Returns the members that are alive or only suspect, sorted by id. */
  aliveIds(): readonly HostId[] {
    this.#alive ??= this.memberIds().filter((hostId) => isUp(this.#liveness.status(hostId).status));
    return this.#alive;
  }

  /** Returns the live members that have a session with a worker, best first. A worker knows only its own. */
  uplinksOf(hostId: HostId): readonly HostId[] {
    return this.#liveness.uplinksOf?.(hostId) ?? [];
  }

  /** Returns the live members that can be stewards. One that cannot write to its disk would hold up its operations. */
  stewardIds(): readonly HostId[] {
    if (this.#stewardIds !== undefined) return this.#stewardIds;
    const able = this.aliveIds().filter((hostId) => !this.#records.get(hostId)?.isDiskFailing);
    this.#stewardIds = able.length > 0 ? able : this.aliveIds();
    return this.#stewardIds;
  }

  #forgetStewards(): void {
    this.#stewardIds = undefined;
    this.#stewards.clear();
  }

  /** Returns the steward of a key, chosen among {@link stewardIds}. On a worker, it is the first uplink. */
  stewardOf(key: string): HostId | undefined {
    if (this.ownWorkerId !== undefined) return this.uplinksOf(this.ownWorkerId)[0];
    const cached = this.#stewards.get(key);
    if (cached !== undefined) return cached;
    if (this.#stewards.size >= STEWARD_CACHE_MAX) this.#stewards.clear();
    const steward = stewardOf(key, this.stewardIds());
    this.#stewards.set(key, steward);
    return steward;
  }

  /** Checks whether a host is a key's steward. In a large mesh, that is much cheaper than finding the steward. */
  isSteward(hostId: HostId, key: string): boolean {
    return (this.#stewards.has(key) || isStewardOf(key, hostId, this.stewardIds())) && this.stewardOf(key) === hostId;
  }

  /** Checks whether the traffic between two hosts needs a relay, because both are behind NAT and have no direct path. */
  isRelayed(a: HostId, b: HostId): boolean {
    const ofA = this.#records.get(a)?.paths;
    const ofB = this.#records.get(b)?.paths;
    if (a === b || ofA === undefined || ofB === undefined) return false;
    return !ofA.direct.includes(shortIdOf(b)) || !ofB.direct.includes(shortIdOf(a));
  }

  /** Returns the paths from a live host behind NAT to the other such hosts, sorted by name. */
  pathsOf(hostId: HostId): HostPath[] {
    const live = this.hosts().filter(({ status, record }) => isUp(status) && record?.paths);
    if (!live.some((host) => host.hostId === hostId)) return [];
    return live.flatMap(({ hostId: other, name }) => {
      const { kind, relay } = pathBetween(this, hostId, other) ?? {};
      return kind ? { hostName: name, kind, ...(relay && { relayName: this.nameOf(relay) }) } : [];
    });
  }

  /** Returns a host's zone. Hosts without the label share the zone with the empty name. */
  zoneOf(hostId: HostId): string {
    return this.host(hostId)?.labels.zone ?? '';
  }

  /** Returns a host's name, or its id if it is not a member. */
  nameOf(hostId: HostId): string {
    return this.host(hostId)?.name ?? hostId;
  }

  /** Returns the other live members. Other zones come first, so that a second copy survives the loss of a zone. Suspects come last. */
  replicationTargets(self: HostId): readonly HostId[] {
    // A worker's uplink stores the copies.
    if (!this.abilitiesOf(self).hasCatalog) return [];
    const ownZone = this.host(self)?.labels.zone;
    const penalty = (hostId: HostId): number => {
      const host = this.host(hostId);
      return (isAlive(host?.status) ? 0 : 2) + (host?.labels.zone === ownZone ? 1 : 0);
    };
    return this.aliveIds()
      .filter((hostId) => hostId !== self)
      .sort((a, b) => penalty(a) - penalty(b));
  }

  /** Returns the state of the mesh that a controller must check before it acts. */
  conditions(): MeshConditions {
    const members = this.memberIds();
    const isUnseen = (hostId: HostId): boolean => !this.#records.has(hostId);
    const isDeadHost = (hostId: HostId): boolean => isDead(this.#liveness.status(hostId).status);
    const surplus = this.aliveIds().length * 2 - members.length;
    return {
      isolated: this.#liveness.isIsolated(),
      // Hosts that have shut down only break a tie, because they may boot on the other side of a partition.
      majority:
        this.ownWorkerId === undefined
          ? surplus > 0 || (surplus === 0 && !members.some(isDeadHost))
          : !this.#liveness.isIsolated(),
      unseenMs: members.some(isUnseen) ? this.#clock.monotonicMs() - this.#startedAtMs : undefined,
      mustLeave: this.#mustLeave(),
      takesContainers: (hostId) => {
        const host = this.host(hostId);
        return host !== undefined && !host.cordoned && host.drainedBy === undefined;
      },
    };
  }

  /** Checks whether a host is being drained, or has been drained and not uncordoned since. */
  isDraining(hostId: HostId): boolean {
    const host = this.host(hostId);
    return host?.drainedBy !== undefined || host?.drainedAt !== undefined;
  }

  #mustLeave(): MeshConditions['mustLeave'] {
    const moved = new Set<ContainerId>(ifReadable(() => this.#catalog.get(rebalanceRecord.key())?.value.moves, []));
    const isMisplaced = (hostId: HostId, id: ContainerId) => {
      const assignment = this.#catalog.get(assignmentRecords.key(hostId, id))?.value;
      return assignment !== undefined && !mayRunOn(catalogViewOf(this.#catalog), hostId, assignment);
    };
    return ({ id, hostId, cluster }) => {
      const host = this.host(hostId);
      const isForbidden = () =>
        isReservedForOther(host?.labels ?? {}, cluster) || (host?.worker !== undefined && isMisplaced(hostId, id));
      return (
        moved.has(id) ||
        // The end of a drain can reach this member before the removal of the host's last container does.
        this.isDraining(hostId) ||
        (ifReadable(isForbidden, false) && this.hasReadableRules(hostId))
      );
    };
  }

  host(hostId: HostId): HostView | undefined {
    const cached = this.#views.get(hostId);
    if (cached !== undefined) return cached;
    const member = this.#catalog.get(memberRecords.key(hostId));
    if (member === undefined || this.isEvicted(hostId)) return undefined;
    const intent = this.intentOf(hostId);
    const record = this.#records.get(hostId);
    const view: HostView = {
      hostId,
      name: record?.name ?? member.value.name,
      ...(member.value.worker && { worker: member.value.worker }),
      ...this.#liveness.status(hostId),
      labels: { ...record?.labels, ...this.addedLabelsOf(hostId) },
      cordoned: intent?.cordoned ?? false,
      drainedBy: intent?.drain?.operationId,
      drainedAt: intent?.drainedAt,
      pricePerHour: intent?.pricePerHour,
      record,
    };
    this.#views.set(hostId, view);
    return view;
  }

  /** Returns every member and worker, sorted by name. */
  hosts(): readonly HostView[] {
    this.#hosts ??= this.hostIds()
      .flatMap((hostId) => this.host(hostId) ?? [])
      .sort((a, b) => compareText(a.name, b.name) || compareText(a.hostId, b.hostId));
    return this.#hosts;
  }

  /** Returns every full member, sorted by name. */
  members(): readonly HostView[] {
    return this.hosts().filter(({ worker }) => worker === undefined);
  }

  /** Returns the managed containers of all members, including dead ones. */
  containers(): readonly Container[] {
    this.#containers ??= this.hosts().flatMap((host) => this.#containersOn(host));
    return this.#containers;
  }

  /** Finds a container by id, by name, or by a unique prefix of either. */
  container(idOrName: string): Container | undefined {
    const all = this.containers();
    const exact = all.find((c) => c.id === idOrName || c.name === idOrName);
    if (exact !== undefined || idOrName.length < CONTAINER_PREFIX_MIN) return exact;
    const matches = all.filter((c) => c.id.startsWith(idOrName) || c.name.startsWith(idOrName));
    return matches.length === 1 ? matches[0] : undefined;
  }

  /** Returns the containers with this app name. They may belong to a deleted app that had the same name. */
  containersOf(stack: string, app: string): readonly PlacedContainer[] {
    const found: PlacedContainer[] = [];
    for (const [hostId, byApp] of this.#byApp) {
      const containers = byApp.get(`${stack}/${app}`);
      if (containers === undefined || !this.isHost(hostId)) continue;
      const status = this.effectiveStatusOf(hostId);
      const isHandingOver = isUp(status.hostStatus) && this.#isHandingOver(hostId);
      const engine = engineOf(this.#records.get(hostId));
      for (const container of containers) {
        // A replica that has stopped is replaced without waiting for the slower ones on its host.
        const hostStatus = isHandingOver && !mayBeRunning(container) ? 'left' : status.hostStatus;
        found.push({ ...container, hostId, ...status, ...engine, hostStatus });
      }
    }
    return found;
  }

  /** Returns a host's status for scheduling. */
  effectiveStatusOf(hostId: HostId): Pick<PlacedContainer, 'hostStatus' | 'hostLostMs'> {
    return this.#statuses.of(hostId);
  }

  /** Returns since when a host's Docker engine has been unreachable, if it is. */
  engineDownAtMs(hostId: HostId): number | undefined {
    return this.#statuses.engineDownAtMs(hostId);
  }

  /** Returns the members that publish which hosts respond through the tunnel although their agent is down. */
  witnessIds(): readonly HostId[] {
    const canProbe = (hostId: HostId) => {
      const network = this.#records.get(hostId)?.network;
      return !network?.hasOwnFault && !network?.reachesNoHost;
    };
    return this.aliveIds().values().filter(canProbe).take(WITNESSES).toArray();
  }

  /** Returns why a host does not report its containers, or undefined if it does. All members use the same witnesses. */
  faultOf(hostId: HostId): HostFault | undefined {
    const { status } = this.#liveness.status(hostId);
    const isWitnessed =
      isDead(status) && this.witnessIds().some((id) => this.#records.get(id)?.witnessed?.includes(hostId));
    const record = this.#records.get(hostId);
    const uptimeMs = this.#clock.monotonicMs() - this.#startedAtMs;
    return hostFaultOf({ status, isWitnessed, record, uptimeMs, ...this.effectiveStatusOf(hostId) });
  }

  /** Returns the time until a timeout may change {@link effectiveStatusOf}. It is infinite if none is running. */
  statusTimeoutMs(hostId: HostId): number {
    return this.#statuses.timeoutMs(hostId);
  }

  /** Checks that a host is shutting down, and that another one stays. */
  #isHandingOver(hostId: HostId): boolean {
    const isShuttingDown = (id: HostId) => this.#records.get(id)?.isShuttingDown === true;
    return isShuttingDown(hostId) && !this.aliveIds().every(isShuttingDown);
  }

  #containersOn({ hostId, name, status, record }: HostView): readonly Container[] {
    const cached = this.#containersByHost.get(hostId);
    if (cached !== undefined) return cached;
    const place = { hostId, hostName: name, hostStatus: status };
    const engine = engineOf(record);
    const containers = (record?.containers ?? []).map((container) => ({ ...container, ...place, ...engine }));
    this.#containersByHost.set(hostId, containers);
    return containers;
  }

  #onCatalogChanged(changed: readonly string[]): void {
    const isAdmission = (key: string) => memberRecords.owns(key) || evictionRecords.owns(key);
    if (changed.some(isAdmission)) {
      this.#members = undefined;
      this.#hostIds = undefined;
      this.#liveHostIds = undefined;
      this.#alive = undefined;
      this.#forgetStewards();
      this.#views.clear();
      this.#containersByHost.clear();
      this.#hosts = undefined;
      this.#containers = undefined;
    }
    for (const key of changed) {
      for (const kind of [hostIntentRecords, reachabilityRecords])
        if (kind.owns(key)) this.#invalidate(key.slice(kind.prefix().length) as HostId);
    }
  }

  /** Clears the cached values that depend on this host. */
  #invalidate(hostId: HostId): void {
    this.#views.delete(hostId);
    this.#containersByHost.delete(hostId);
    this.#hosts = undefined;
    this.#containers = undefined;
  }
}

const engineOf = (record: HostView['record']) =>
  record?.engine.state === 'unreachable' ? { hostEngine: 'unreachable' as const } : {};
