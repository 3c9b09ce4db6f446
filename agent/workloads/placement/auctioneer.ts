import { isUp } from '../../../protocol/foundation/host-status.ts';
import { withoutUndefined } from '../../../protocol/foundation/setting-reader.ts';
import { type ContainerId, type HostId, newId, type OperationId, type ReservationId } from '../../../protocol/ids.ts';
import type { Message } from '../../../protocol/messages/message.ts';
import type { Cluster } from '../../../protocol/schemas/foundation/cluster.ts';
import type { Host } from '../../../protocol/schemas/foundation/host.ts';
import type { Refusal } from '../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../protocol/schemas/workloads/version.ts';
import type { Rank } from '../../../protocol/workloads/priority.ts';
import { stoppedOf } from '../../../protocol/workloads/stopped-replicas.ts';
import { hostItem } from '../../foundation/hosts/host-item.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Context } from '../../foundation/lib/core/context.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import type { Log } from '../../foundation/lib/log.ts';
import type { AuctionCalls } from './auction-calls.ts';
import { Auction } from './core/auction.ts';
import type {
  AuctionEffect,
  AuctionOutcome,
  AuctionSetup,
  AwardReply,
  MachineNeed,
  MachineReply,
  Placement,
} from './core/auction-types.ts';
import { chooseCandidates, type HostLimits, refusal } from './core/filter.ts';
import { RESERVATION_MS } from './core/ledger.ts';
import { mergeOutcomes } from './core/merge-outcomes.ts';
import { nearZones } from './core/near-zones.ts';
import { lacksRoom, outrankedAmong, withSecondAuction } from './core/preemption.ts';
import { requirementOf } from './core/requirement.ts';
import { healthyDeadlineOf, resolvedSpec } from './core/resolved-spec.ts';
import { shortfallOf } from './core/shortfall.ts';
import type { Ask, Award, Bid, HostPreference, Requirement } from './core/types.ts';
import { isLackOfRoom } from './core/victims.ts';

const TICK_MS = 50;
/** How many auctions of one request with `hosts` run at a time. */
const PINNED_AT_ONCE = 16;

/** The replicas to place in one auction. */
export interface PlacementRequest {
  readonly app: App;
  readonly deployment: Deployment;
  /** The version to run. */
  readonly version: Version;
  /** The cluster's selector. An empty selector matches all hosts. */
  readonly selector: Cluster['selector'];
  readonly replicas: readonly number[];
  /** The only host that each of `replicas` may run on, in the same order. Each replica then has its own auction. */
  readonly hosts?: readonly HostId[] | undefined;
  /** The hosts on which the previous attempt failed, with the reasons. They are not asked. */
  readonly failedOn?: ReadonlyMap<HostId, Message>;
  /** The host that holds the replicas' volumes. If undefined, any host may be used. */
  readonly volumeHost?: HostId | undefined;
  /** Why the replicas cannot use their volumes. No host is asked then. */
  readonly volumeRefusal?: Refusal;
  /** The hosts that the replicas are moving away from. */
  readonly avoid?: readonly HostId[];
  /** Containers of the app that are about to be removed. They are not counted when spreading replicas. */
  readonly leaving?: readonly ContainerId[];
  /** If true, nothing is awarded unless every replica fits. */
  readonly allOrNothing: boolean;
  /** Those of `replicas` that may displace replicas of a lower priority if they fit nowhere. */
  readonly displacing?: readonly number[];
  readonly containerIdOf?: AuctionSetup['containerIdOf'];
}

/** The result of an auction for work that is not a container. */
export type ReserveOutcome =
  | ({ readonly ok: true; readonly reservationId: ReservationId } & Placement)
  | { readonly ok: false; readonly refusals: readonly Refusal[] };

export interface AuctioneerDeps {
  readonly hostId: HostId;
  readonly view: Pick<MeshView, 'hosts' | 'zoneOf' | 'containersOf' | 'abilitiesOf'>;
  readonly hosts: AuctionCalls;
  readonly requestMachines?: (need: MachineNeed) => Promise<MachineReply | undefined>;
  readonly teamOf?: (stack: string) => string | undefined;
  readonly volumePlacement?: () => {
    pluginsOf(app: App, version: Version): readonly string[];
    preferenceOf(app: App, deployment: Deployment, version: Version): HostPreference;
    whyHeldBack(app: App, cluster: string, version: Version, hostName: string): Message | undefined;
  };
  readonly clock: Clock;
  readonly log: Log;
}

const refused = ({ replicas }: PlacementRequest, reason: Refusal): AuctionOutcome => ({
  kind: 'unplaceable',
  placed: [],
  unknown: [],
  decisions: [],
  missing: replicas,
  refusals: [reason],
  isTransient: false,
});

/** Runs auctions. The `Auction` state machine decides which hosts to ask and award, and this class makes the calls. */
export class Auctioneer {
  readonly #deps: AuctioneerDeps;
  readonly #running = new Set<() => void>();
  #isStopped = false;

  constructor(deps: AuctioneerDeps) {
    this.#deps = deps;
  }

  /** Places replicas of a deployment. The auction always ends within its own deadlines, even if hosts do not respond. */
  place(request: PlacementRequest, signal?: AbortSignal): Promise<AuctionOutcome> {
    return this.#runAll(request, this.#deps.hosts, signal);
  }

  /**
   * Predicts the outcome of {@link place}. It runs the same auction with the same hosts, but they reserve and claim nothing.
   *
   * @param removed the containers that hosts should treat as already removed
   */
  dryRun(
    request: PlacementRequest,
    signal: AbortSignal,
    removed: readonly Pick<Placement, 'hostId' | 'containerId'>[] = [],
  ): Promise<AuctionOutcome> {
    const given = new Map<HostId, readonly ContainerId[]>();
    const bidders: Bidders = {
      ask: (hostId, ask) => {
        const stopped = removed.filter((each) => each.hostId === hostId).map(({ containerId }) => containerId);
        return this.#deps.hosts.quote(hostId, { ...ask, given: given.get(hostId) ?? [], stopped }, signal);
      },
      award: async (hostId, { assignments: claims }) => {
        given.set(hostId, [...(given.get(hostId) ?? []), ...claims.map(({ containerId }) => containerId)]);
        return { ok: true, claims };
      },
      release: async () => {},
    };
    return this.#runAll(request, bidders, signal);
  }

  /** Asks the machine pools to make room for an auction's missing replicas. Returns undefined if no pool applies to them. */
  async requestMachines(
    request: PlacementRequest,
    outcome: AuctionOutcome,
    { waitedMs = 0, isDryRun = false },
  ): Promise<MachineReply | undefined> {
    const { app, deployment, version, selector, allOrNothing: isAllOrNothing } = request;
    const isPinned = (request.hosts ?? request.volumeHost ?? request.volumeRefusal) !== undefined;
    if (isPinned || outcome.kind !== 'unplaceable') return undefined;
    // Other auctions may release what they hold. The wait is limited, because a worker can always claim to be busy.
    if (outcome.isTransient && waitedMs < RESERVATION_MS) return undefined;
    const plugins = this.#deps.volumePlacement?.().pluginsOf(app, version);
    const requirement = requirementOf(app, deployment, version, selector, plugins);
    return this.#deps.requestMachines?.({
      requirement,
      selector,
      count: shortfallOf(outcome),
      isAllOrNothing,
      isDryRun,
    });
  }

  /** Auctions the capacity for work that is not a container. The winning host must claim the reservation before it expires. */
  async reserve(
    request: Pick<PlacementRequest, 'selector' | 'hosts'> & { readonly requirement: Requirement },
    signal: AbortSignal,
  ): Promise<ReserveOutcome> {
    let reservationId: ReservationId | undefined;
    const bidders = withAward(this.#deps.hosts, async (_hostId, award) => {
      reservationId = award.reservationId;
      return { ok: true, claims: award.assignments };
    });
    const auction = this.#open({ ...request, replicas: [0], allOrNothing: true }, request.requirement);
    const { placed, refusals } = await this.#run(auction, bidders, signal);
    return placed[0] && reservationId ? { ok: true, reservationId, ...placed[0] } : { ok: false, refusals };
  }

  async #runAll(request: PlacementRequest, hosts: Bidders<Award>, signal?: AbortSignal): Promise<AuctionOutcome> {
    if (request.volumeRefusal !== undefined) return refused(request, request.volumeRefusal);
    const head = { ...headOf(request), team: this.#deps.teamOf?.(request.app.stack) };
    const bidders = withAward(hosts, (hostId, award) => hosts.award(hostId, { ...head, ...award }));
    const plugins = this.#deps.volumePlacement?.().pluginsOf(request.app, request.version);
    const requirement = {
      ...requirementOf(request.app, request.deployment, request.version, request.selector, plugins),
      ...(request.volumeHost && { hasVolumesHere: true }),
    };
    if (request.hosts === undefined) return this.#runPreferred(request, requirement, bidders, signal);
    const limiter = new Limiter(PINNED_AT_ONCE);
    const hostNames = new Map(this.#deps.view.hosts().map(({ hostId, name }) => [hostId, name]));
    const outcomes = request.hosts.map(async (hostId, index) => {
      const one = { ...request, hosts: [hostId], replicas: request.replicas.slice(index, index + 1) };
      const { app, deployment, version } = request;
      const name = hostNames.get(hostId) ?? hostId;
      const held = this.#deps.volumePlacement?.().whyHeldBack(app, deployment.cluster, version, name);
      if (held !== undefined) return refused(one, refusal({ id: hostId, name }, 'volume', held));
      return limiter.run(() => this.#runOrPreempt(one, requirement, bidders, signal));
    });
    return mergeOutcomes(await Promise.all(outcomes));
  }

  /** Offers the replicas to each choice of preferred hosts in turn, and what is left to all hosts. */
  async #runPreferred(
    request: PlacementRequest,
    requirement: Requirement,
    bidders: Bidders,
    signal?: AbortSignal,
  ): Promise<AuctionOutcome> {
    const { app, deployment, version, volumeHost } = request;
    const preference = volumeHost ? undefined : this.#deps.volumePlacement?.().preferenceOf(app, deployment, version);
    for (const preferred of preference?.choices ?? []) {
      const outcome = await this.#run(this.#open({ ...request, preferred }, requirement), bidders, signal);
      if (outcome.kind !== 'unplaceable' || preference?.mustStopFirst(outcome.refusals)) return outcome;
      if (outcome.missing.length === request.replicas.length) continue;
      const rest = await this.#runOrPreempt({ ...request, replicas: outcome.missing }, requirement, bidders, signal);
      return withSecondAuction(outcome, rest, outcome.missing);
    }
    return this.#runOrPreempt(request, requirement, bidders, signal);
  }

  /** Holds a second auction if the first finds no room, and some host runs a replica of a lower rank. */
  async #runOrPreempt(
    request: PlacementRequest,
    requirement: Requirement,
    bidders: Bidders,
    signal?: AbortSignal,
  ): Promise<AuctionOutcome> {
    const { view, teamOf = () => undefined } = this.#deps;
    const first = await this.#run(this.#open(request, requirement), bidders, signal);
    const replicas = first.missing.filter((replica) => request.displacing?.includes(replica));
    if (replicas.length === 0 || !lacksRoom(first, (hostId) => view.abilitiesOf(hostId).isTrusted)) return first;
    const rank = { priority: requirement.priority, team: teamOf(requirement.stack) };
    const withVictims = new Set(
      view
        .hosts()
        .filter(({ hostId }) => first.refusals.some((each) => each.hostId === hostId && isLackOfRoom(each)))
        .filter(({ record }) => outrankedAmong(record?.containers ?? [], rank, teamOf).length > 0)
        .map(({ hostId }) => hostId),
    );
    if (withVictims.size === 0) return first;
    const second = this.#open({ ...request, replicas }, requirement, { rank, withVictims });
    return withSecondAuction(first, await this.#run(second, bidders, signal), replicas);
  }

  #open(
    request: Omit<PlacementRequest, 'app' | 'deployment' | 'version'> & Pick<HostLimits, 'preferred'>,
    requirement: Requirement,
    preemption?: { readonly rank: Rank; readonly withVictims: ReadonlySet<HostId> },
  ): Auction {
    const { view, hostId, clock } = this.#deps;
    const { selector } = request;
    const allowed = view.hosts().filter((host) => request.hosts?.includes(host.hostId) ?? true);
    const hosts = allowed.map((host) => hostItem(host, hostId));
    const near = requirement.near && nearZones(requirement.near, (app) => this.#zonesOf(app, requirement.stack));
    const limits = {
      volumeHost: request.volumeHost,
      avoid: request.avoid ?? [],
      failedOn: request.failedOn,
      preferred: request.preferred,
      nearMatches: near?.matches,
      withVictims: preemption?.withVictims,
    };
    const { candidates, refusals } = chooseCandidates(hosts, requirement, { selector, ...limits }, () =>
      clock.random(),
    );
    const leavingIds = new Set(request.leaving);
    const placed = view
      .containersOf(requirement.stack, requirement.app)
      .filter(({ id }) => !leavingIds.has(id))
      .map(({ hostId: at }) => hosts.find((host) => host.id === at));
    const countBy = (of: (host: Omit<Host, 'health'> | undefined) => string): ReadonlyMap<string, number> => {
      const counts = new Map<string, number>();
      for (const host of placed) counts.set(of(host), (counts.get(of(host)) ?? 0) + 1);
      return counts;
    };
    const spread = requirement.spread?.map((target) => ({
      ...target,
      known: countBy((host) => host?.labels[target.label] ?? ''),
    }));
    return new Auction({
      auctionId: newId('reservation', clock.nowMs(), () => clock.random()),
      auctioneer: hostId,
      requirement,
      replicas: request.replicas,
      candidates,
      refusals,
      zoneReplicas: countBy((host) => host?.zone ?? ''),
      spread,
      near,
      zone: view.zoneOf(hostId),
      leaving: request.leaving,
      allOrNothing: request.allOrNothing,
      preemption: preemption?.rank,
      containerIdOf: request.containerIdOf,
    });
  }

  /** Returns the zones of an app's replicas on live hosts. An app that now belongs to another team looks as if it did not exist. */
  #zonesOf(app: string, askingStack: string): string[] {
    const { view, teamOf } = this.#deps;
    const [stack = '', name = ''] = app.split('/');
    const team = teamOf?.(askingStack);
    if (team !== undefined && teamOf?.(stack) !== team) return [];
    return view
      .containersOf(stack, name)
      .filter(({ hostStatus, wanted }) => isUp(hostStatus) && wanted === 'running')
      .map(({ hostId }) => view.zoneOf(hostId));
  }

  /** Cancels running auctions and releases their reservations. Auctions started afterwards are cancelled immediately. */
  stop(): void {
    this.#isStopped = true;
    for (const cancel of this.#running) cancel();
  }

  #run(auction: Auction, bidders: Bidders, signal?: AbortSignal): Promise<AuctionOutcome> {
    const { clock } = this.#deps;
    const { promise, resolve } = Promise.withResolvers<AuctionOutcome>();
    // Start at wall-clock time, for timestamps, and advance monotonically, so that setting the clock back cannot delay
    // deadlines.
    const startMs = clock.nowMs() - clock.monotonicMs();
    const context = (): Context => ({ nowMs: startMs + clock.monotonicMs(), rng: () => clock.random() });
    const apply = (effects: readonly AuctionEffect[]): void => {
      for (const effect of effects) this.#perform(effect, { auction, bidders, context, apply, resolve });
    };
    const stopTicks = clock.every(TICK_MS, () => apply(auction.tick(context())));
    const cancel = () => apply(auction.cancel(context()));
    this.#running.add(cancel);
    signal?.addEventListener('abort', cancel);
    apply(this.#isStopped || signal?.aborted === true ? auction.cancel(context()) : auction.start(context()));
    return promise.finally(() => {
      stopTicks();
      this.#running.delete(cancel);
      signal?.removeEventListener('abort', cancel);
    });
  }

  #perform(effect: AuctionEffect, { auction, bidders, context, apply, resolve }: RunningAuction): void {
    const { log } = this.#deps;
    switch (effect.type) {
      case 'ask':
        // Deliver the bid even after the auction has ended, so that a late offer's reservation is released.
        bidders.ask(effect.hostId, effect.ask).then(
          (bid) => apply(auction.bid(effect.hostId, bid, context())),
          (error: unknown) => {
            log.debug({ hostId: effect.hostId, error }, 'a host did not respond to an ask');
            apply(auction.askFailed(effect.hostId, context()));
          },
        );
        break;
      case 'award': {
        const award = { reservationId: effect.reservationId, assignments: effect.assignments };
        // A failed call is only logged: the auction sends the award again.
        bidders.award(effect.hostId, award).then(
          (reply) => apply(auction.awardReplied(effect.reservationId, reply, context())),
          (error: unknown) => log.debug({ hostId: effect.hostId, error }, 'a host did not respond to an award'),
        );
        break;
      }
      case 'release':
        bidders
          .release(effect.hostId, effect.reservationId)
          .catch((error: unknown) =>
            log.debug({ hostId: effect.hostId, error }, 'could not release a reservation; it will expire'),
          );
        break;
      case 'ended':
        resolve(effect.outcome);
        break;
    }
  }
}

/** The calls that an auction makes to hosts. */
interface Bidders<A = Pick<Award, 'reservationId' | 'assignments'>> {
  ask(hostId: HostId, ask: Ask): Promise<Bid>;
  award(hostId: HostId, award: A): Promise<AwardReply>;
  release(hostId: HostId, reservationId: ReservationId): Promise<void>;
}

const withAward = (hosts: Omit<Bidders, 'award'>, award: Bidders['award']): Bidders => ({
  ask: (...args) => hosts.ask(...args),
  release: (...args) => hosts.release(...args),
  award,
});

/** The state needed to perform the effects of one auction. */
interface RunningAuction {
  readonly auction: Auction;
  readonly bidders: Bidders;
  readonly context: () => Context;
  readonly apply: (effects: readonly AuctionEffect[]) => void;
  readonly resolve: (outcome: AuctionOutcome) => void;
}

type AwardHead = Omit<Award, 'reservationId' | 'assignments'>;

const headOf = ({ app, deployment, version }: PlacementRequest): AwardHead => ({
  operationId: deployment.operationId as OperationId,
  stack: app.stack,
  app: app.name,
  appUid: app.uid,
  cluster: deployment.cluster,
  version: version.number,
  specHash: version.specHash,
  stopped: stoppedOf(deployment, version.number),
  spec: {
    ...resolvedSpec(version),
    ...healthyDeadlineOf(app, deployment, version.number),
    ...withoutUndefined({ confinedTo: version.confinedTo, allowedNeeds: version.allowedNeeds?.[deployment.cluster] }),
  },
});
