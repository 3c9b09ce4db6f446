import { featuresUsed } from '../../../protocol/foundation/features-used.ts';
import type { ContainerId, HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { WorkerAssignment } from '../../../protocol/schemas/foundation/worker.ts';
import { ResolvedSpec } from '../../../protocol/schemas/workloads/version.ts';
import { replicaLimitsOf, replicaReservationOf } from '../../../protocol/workloads/replica-resources.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { storeCall } from '../../foundation/catalog/replicator.ts';
import { assignedNetworkOf } from '../../foundation/hosts/core/trusted-network.ts';
import { mayRunOn } from '../../foundation/hosts/core/worker-rules.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import { assignmentRecords } from '../../foundation/hosts/records.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { refusal } from '../placement/core/filter.ts';
import type { AwardResult } from '../placement/core/ledger.ts';
import { mostSlotsOn, trustedBid } from '../placement/core/trusted-bid.ts';
import type { Ask, Assignment, Award, Bid } from '../placement/core/types.ts';
import { engineName } from './core/engine-name.ts';
import { HostCalls, type HostService, type Removal } from './host-calls.ts';

/** A worker that was told to remove a container keeps its assignment for the longest grace period, and a margin. */
const REMOVAL_MS = 15 * 60_000;

/** A slow uplink must not make the award late. Gossip brings it the assignment anyway. */
const UPLINK_MS = 500;

/** A replica that is offered to a host. Its spec is unknown in a dry run of a new version, and for a build. */
export interface OfferedReplica extends Pick<Award, 'stack' | 'cluster'> {
  readonly spec: ResolvedSpec | undefined;
}

export interface GuardedHostCallsDeps
  extends Pick<CatalogServices, 'catalog' | 'calls' | 'steward'>,
    Pick<HostsServices, 'view' | 'hostChanges'> {
  readonly clock: Clock;
  /** Returns the spec of the version that an ask is about. */
  readonly specOfAsk: (requirement: Ask['requirement']) => ResolvedSpec | undefined;
  /** Checks whether a replica uses host options that its team may use only on its own hosts. */
  readonly needsOwnHost: (replica: OfferedReplica) => boolean;
  /** Returns why a host may not get the replicas of an app, if a later module has a reason. */
  readonly whyNotOn: (app: Pick<Award, 'stack' | 'app'>, hostId: HostId) => Message | undefined;
}

/** Offers a host only what it may be trusted with, corrects the bids of workers, and records what they are awarded. */
export class GuardedHostCalls extends HostCalls {
  readonly #deps: GuardedHostCallsDeps;

  constructor(deps: GuardedHostCallsDeps, own: HostService) {
    super(deps.calls, own);
    this.#deps = deps;
  }

  override ask(hostId: HostId, ask: Ask): Promise<Bid> {
    return this.#bid(hostId, ask, () => super.ask(hostId, ask));
  }

  override quote(hostId: HostId, ask: Ask, signal?: AbortSignal): Promise<Bid> {
    return this.#bid(hostId, ask, () => super.quote(hostId, ask, signal));
  }

  override async award(hostId: HostId, award: Award): Promise<AwardResult> {
    const { view, hostChanges } = this.#deps;
    const refused = { ok: false, reason: 'invalid-request' } as const;
    if (this.#whyUntrusted(hostId, award, award.spec.allowWorkers) !== undefined) return refused;
    if (!view.isWorker(hostId)) return super.award(hostId, award);
    // A job's container id comes from the worker's reservation id.
    const ids = new Set(award.assignments.map(({ containerId }) => containerId));
    const isTaken =
      view.containers().some((container) => ids.has(container.id) && container.hostId !== hostId) ||
      view.assignmentsOn(hostId).some((each) => ids.has(each.containerId) && each.appUid !== award.appUid);
    if (isTaken) {
      hostChanges.workers.distrusted.emit(hostId, 'bid');
      return refused;
    }
    await this.#store(
      hostId,
      award.assignments.map((each) => this.#assignmentOf(hostId, award, each)),
    );
    return super.award(hostId, award);
  }

  override async power(...request: Parameters<HostCalls['power']>): Promise<void> {
    const [hostId, containerId, action] = request;
    if (action === 'remove' && this.#deps.view.isWorker(hostId)) await this.#endAssignment(hostId, containerId);
    return super.power(...request);
  }

  override async remove(hostId: HostId, removals: readonly Removal[], signal: AbortSignal): Promise<void> {
    if (this.#deps.view.isWorker(hostId))
      await Promise.all(removals.map(({ containerId }) => this.#endAssignment(hostId, containerId)));
    return super.remove(hostId, removals, signal);
  }

  async #bid(hostId: HostId, ask: Ask, send: () => Promise<Bid>): Promise<Bid> {
    const { view, hostChanges, specOfAsk } = this.#deps;
    const { requirement } = ask;
    const host = view.host(hostId);
    if (host === undefined) return send();
    const refuse = (...why: [Parameters<typeof refusal>[1], Message]): Bid => ({
      ok: false,
      refusal: refusal({ id: hostId, name: host.name }, ...why),
    });
    const reason = this.#deps.whyNotOn(requirement, hostId);
    if (reason !== undefined) return refuse('constraint', reason);
    if (host.worker === undefined && requirement.cluster === 'default') return send();
    const untrusted = this.#whyUntrusted(
      hostId,
      { ...requirement, spec: specOfAsk(requirement) },
      requirement.allowWorkers,
    );
    if (untrusted !== undefined) return refuse('not-in-cluster', untrusted);
    if (host.worker === undefined) return send();
    // Assignments outlast their containers by a minute.
    const count = view.assignmentsOn(hostId).length;
    if (count >= 2 * limits.containersPerHost)
      return refuse('too-many-containers', msg('placement.max-containers', { max: limits.containersPerHost, count }));
    const bid = await send();
    if (!bid.ok) return bid;
    const slots = mostSlotsOn(host, ask);
    if (bid.offer.slots > ask.replicas || slots === 0) hostChanges.workers.distrusted.emit(hostId, 'bid');
    return slots > 0 ? trustedBid(bid, host, ask) : refuse('insufficient-memory', msg('workers.offer-too-large'));
  }

  #whyUntrusted(hostId: HostId, replica: OfferedReplica, allowWorkers: boolean | undefined): Message | undefined {
    const { view, catalog, needsOwnHost } = this.#deps;
    const worker = view.host(hostId)?.worker;
    if (worker?.team === undefined && needsOwnHost(replica)) return msg('workers.needs-own-host');
    if (worker === undefined) return undefined;
    const workload = { ...replica, allowWorkers };
    if (!mayRunOn(catalogViewOf(catalog), hostId, workload)) return msg('workers.not-allowed');
    const features = featuresUsed(ResolvedSpec, replica.spec);
    return mayRunOn(catalogViewOf(catalog), hostId, { ...workload, features }) ? undefined : msg('workers.too-old');
  }

  #assignmentOf(hostId: HostId, award: Award, { containerId, replica }: Assignment): WorkerAssignment {
    const { stack, app, appUid, cluster, version, specHash, operationId, spec } = award;
    return {
      hostId,
      containerId,
      stack,
      app,
      appUid,
      cluster,
      version,
      specHash,
      replica,
      operationId,
      name: engineName(stack, app, replica, containerId),
      image: spec.image,
      ...(spec.resolvedImage && { resolvedImage: spec.resolvedImage }),
      ...(spec.allowWorkers && { allowWorkers: true }),
      ...replicaReservationOf(spec),
      ...replicaLimitsOf(spec),
      ...(spec.priority && { priority: spec.priority }),
      network: assignedNetworkOf(spec),
      awardedAt: new Date(this.#deps.clock.nowMs()).toISOString(),
    };
  }

  /** Stores new assignments on two members, and on the worker's uplinks, so that its view has their secrets before the award arrives. */
  async #store(hostId: HostId, assignments: readonly WorkerAssignment[]): Promise<void> {
    const { catalog, calls, steward, view } = this.#deps;
    const writes = assignments.map((value) => ({ key: assignmentRecords.key(hostId, value.containerId), value }));
    await steward.change(assignmentRecords.prefix(hostId), () => writes.filter(({ key }) => !catalog.get(key)));
    const records = writes.flatMap(({ key }) => catalog.record(key) ?? []);
    const uplinks = view.uplinksOf(hostId).filter((id) => id !== calls.hostId);
    await Promise.all(uplinks.map((id) => calls.tryCall(id, storeCall, records, { timeoutMs: UPLINK_MS })));
  }

  async #endAssignment(hostId: HostId, containerId: ContainerId): Promise<void> {
    const { catalog, steward, clock } = this.#deps;
    const key = assignmentRecords.key(hostId, containerId);
    await steward.change(assignmentRecords.prefix(hostId), () => {
      const value = catalog.get(key)?.value;
      if (value === undefined || value.endsAt !== undefined) return [];
      return [{ key, value: { ...value, endsAt: new Date(clock.nowMs() + REMOVAL_MS).toISOString() } }];
    });
  }
}
