import type { HostId } from '../../../../protocol/ids.ts';
import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Container, Host } from '../../../../protocol/schemas/foundation/host.ts';
import { isRemote } from '../../../../protocol/storage/volume-mounts.ts';
import { formatBytesRoundedDown } from '../../../../protocol/units.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { overlaps } from '../../../../protocol/workloads/system-paths.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { readCluster } from '../../../foundation/hosts/core/clusters.ts';
import { isReachable } from '../../../foundation/hosts/core/placed-container.ts';
import { readVolume } from '../../../storage/volumes/core/copies.ts';
import { pluginsOf } from '../../../storage/volumes/core/mounts.ts';
import {
  type HostsOf,
  hasOwnRules,
  hostCostsOf,
  type Relations,
  tiedGroupOf,
} from '../../../storage/volumes/core/related-apps.ts';
import type { ReplicaVolumes, VolumePlacement } from '../../../workloads/apps/core/deploy/version-volumes.ts';
import { previewParentOf } from '../../../workloads/apps/core/stacks.ts';
import { type HostLimits, type HostView, refuseHost } from '../../../workloads/placement/core/filter.ts';
import { portKey } from '../../../workloads/placement/core/ports.ts';
import { outrankedAmong } from '../../../workloads/placement/core/preemption.ts';
import { requirementOf } from '../../../workloads/placement/core/requirement.ts';
import type { Requirement } from '../../../workloads/placement/core/types.ts';
import type { Draft } from './draft.ts';
import type { DraftedApp } from './plan-apps.ts';

const HOSTS_NAMED_MAX = 8;

/** The hosts as this member sees them. */
export interface Fleet {
  readonly hosts: readonly Host[];
  readonly containers: readonly Container[];
  readonly volumesOf: VolumePlacement['ofVersion'];
  /** Returns the hosts that machine pools could still add. */
  readonly newMachines?: (() => readonly HostView[]) | undefined;
  readonly nowMs: number;
}

interface Replica extends ReplicaVolumes {
  readonly of: DraftedApp;
  readonly number: number;
  readonly requirement: Requirement;
  readonly selector: HostLimits['selector'];
}

/** What is left on a host. Memory and CPU are negative once a replica has displaced others. */
interface Free<H extends HostView = Host> {
  readonly host: H;
  readonly freeBytes: number;
  readonly cpuMilli: number;
  readonly usedPorts: readonly string[];
  readonly apps: readonly string[];
}

/** Lists the local volumes that all replicas of an app share. */
export const sharedVolumesOf = ({ view }: Draft, { app, definition }: DraftedApp): string[] =>
  fromAllContainers(definition.spec, ({ volumes }) => volumes)
    .filter(({ name, sharing }) => sharing !== 'per-replica' && !isRemote(readVolume(view, app.stack, name)))
    .map(({ name }) => name);

/** Groups the replicas that must run on one host, because they share a volume or a path, directly or through other apps. */
function unitsOf(draft: Draft, apps: readonly DraftedApp[], { volumesOf }: Fleet): Replica[][] {
  const single: Replica[][] = [];
  let linked: { links: string[]; replicas: Replica[] }[] = [];
  for (const of of apps) {
    const { app, deployment, version, definition } = of;
    const selector = readCluster(draft.view, deployment.cluster)?.selector ?? [];
    const requirement = requirementOf(app, deployment, version, selector, pluginsOf(draft.view, app, version));
    const volumes = volumesOf(app, deployment.cluster, version);
    const links = app.mode === 'global' ? [] : [...sharedVolumesOf(draft, of), ...(definition.dataPaths ?? [])];
    const length = app.mode === undefined ? Math.max(deployment.replicas, Math.min(1, links.length)) : 1;
    const replicas = Array.from({ length }, (_, number) => ({
      of,
      number,
      requirement,
      selector,
      ...volumes.of(number),
    }));
    if (links.length === 0) {
      single.push(...replicas.map((replica) => [replica]));
      continue;
    }
    // A linked database in another stack may have a volume of the same name.
    const ofStack = linked.filter((unit) => unit.replicas[0]?.of.app.stack === app.stack);
    const joined = [
      ...ofStack.filter((unit) => unit.links.some((a) => links.some((b) => overlaps(a, b)))),
      { links, replicas },
    ];
    linked = [
      ...linked.filter((unit) => !joined.includes(unit)),
      { links: joined.flatMap((unit) => unit.links), replicas: joined.flatMap((unit) => unit.replicas) },
    ];
  }
  return [...linked.map(({ replicas }) => replicas), ...single];
}

/** Estimates the memory and CPU that a replica could take from others on a host. The auction finds out which of them can be stopped. */
type DisplaceableOn = (
  host: HostView,
  requirement: Requirement,
) => { readonly bytes: number; readonly cpuMilli: number };

function displaceableIn(
  { view }: Draft,
  byHost: ReadonlyMap<HostId, readonly Container[]>,
  isLeaving: (container: Container) => boolean,
): DisplaceableOn {
  const teamOf = (stack: string) => ownerOf(view, 'stack', stack);
  return (host, { stack, priority }) => {
    const others = previewParentOf(view, stack) === undefined ? (byHost.get(host.id) ?? []) : [];
    const victims = outrankedAmong(others, { priority, team: teamOf(stack) }, teamOf).filter(
      (each) => !isLeaving(each),
    );
    return {
      bytes: victims.reduce((sum, each) => sum + each.memoryBytes, 0),
      cpuMilli: victims.reduce((sum, each) => sum + each.cpuMilli, 0),
    };
  };
}

/** Returns what is left on a host after it has taken some replicas, or why it cannot. A job needs its share only for a while. */
function take<H extends HostView>(
  free: Free<H>,
  unit: readonly Replica[],
  displaceableOn?: DisplaceableOn,
): Free<H> | { readonly reason: Message } {
  let left = free;
  for (const { of, requirement, selector, volumeHost, volumeRefusal } of unit) {
    const refusal =
      volumeRefusal?.hostId === free.host.id
        ? volumeRefusal
        : refuseHost(free.host, requirement, { selector, volumeHost });
    if (refusal !== undefined) return { reason: fromDetail(refusal) };
    if (of.change === 'unchanged' || of.deploy.replicas === 0) continue;
    const { app, memoryReservationBytes, cpuMilli, maxPerHost = Number.POSITIVE_INFINITY } = requirement;
    const ports = requirement.ports.flatMap(({ host, protocol = 'tcp' }) =>
      host === undefined ? [] : `${protocol}/${host}`,
    );
    const port = ports.find((each) => left.usedPorts.includes(each));
    if (port !== undefined) return { reason: msg('stacks.no-port', { port }) };
    const displaceable = displaceableOn?.(free.host, requirement) ?? { bytes: 0, cpuMilli: 0 };
    if (memoryReservationBytes > left.freeBytes + displaceable.bytes)
      return {
        reason: msg('stacks.no-memory', {
          app,
          needed: formatBytesRoundedDown(memoryReservationBytes),
          left: formatBytesRoundedDown(Math.max(0, left.freeBytes)),
        }),
      };
    if (cpuMilli > Math.max(0, left.cpuMilli + displaceable.cpuMilli))
      return { reason: msg('stacks.no-cpu', { app, needed: cpuMilli / 1_000, left: left.cpuMilli / 1_000 }) };
    if (left.apps.filter((other) => other === app).length >= maxPerHost)
      return { reason: msg('stacks.max-per-host', { app, max: maxPerHost }) };
    if (isJob(of.app)) continue;
    left = {
      host: free.host,
      freeBytes: left.freeBytes - memoryReservationBytes,
      cpuMilli: left.cpuMilli - cpuMilli,
      usedPorts: [...left.usedPorts, ...ports],
      apps: [...left.apps, app],
    };
  }
  return left;
}

function freeOn<H extends HostView>(
  host: H,
  containers: readonly Container[],
  isLeaving: (container: Container) => boolean,
): Free<H> {
  const { allocatableBytes, promisedBytes, cpuMilli, promisedCpuMilli } = host.capacity;
  const { leaving = [], staying = [] } = Object.groupBy(containers, (container) =>
    isLeaving(container) ? 'leaving' : 'staying',
  );
  return {
    host,
    freeBytes: leaving.reduce((sum, container) => sum + container.memoryBytes, allocatableBytes - promisedBytes),
    cpuMilli: leaving.reduce((sum, container) => sum + container.cpuMilli, cpuMilli - promisedCpuMilli),
    usedPorts: staying.flatMap(({ ports }) => ports.map(portKey)),
    apps: [],
  };
}

/** Returns the host port or the limit per host for which `count` replacements cannot start while the old containers run. */
export function whyNotBesideOld(draft: Draft, of: DraftedApp, fleet: Fleet, count: number): Message | undefined {
  const replica = unitsOf(draft, [of], fleet).flat().slice(0, 1);
  const byHost = Map.groupBy(fleet.containers, ({ hostId }) => hostId);
  const reasons: Message[] = [];
  let fitting = 0;
  // A single replica stops first instead of leaving the host that its related apps call for.
  const { deployment, deploy } = of;
  const keepsHost = deployment.replicas === 1 && deployment.rollout?.maxUnavailable !== 0 && deploy.plannedHostId;
  for (const host of fleet.hosts.filter(({ id }) => !keepsHost || id === deploy.plannedHostId)) {
    const containers = byHost.get(host.id) ?? [];
    const apps = containers.flatMap(({ appUid, app }) => (appUid === of.app.uid ? app : []));
    const result = take({ ...freeOn(host, containers, () => false), apps }, replica);
    if (!('reason' in result)) fitting += 1;
    else if (apps.length > 0) reasons.push(result.reason);
  }
  if (fitting >= count) return undefined;
  return reasons.find(({ code }) => code === 'stacks.no-port' || code === 'stacks.max-per-host');
}

/**
 * Returns a function that puts replicas on a machine that a pool could add. It fails for those whose host the plan must name:
 * they have a data directory, share a volume, or have a volume that exists or is filled from files.
 */
function newMachineTaker(
  draft: Draft,
  fleet: Fleet,
  seeded: readonly string[],
): (of: DraftedApp, unit: readonly Replica[]) => boolean {
  let machines: Free<HostView>[] | undefined;
  const reported = new Set<DraftedApp>();
  return (of, unit) => {
    const { app, definition } = of;
    const isFixed = unit.some(({ volumeHost, volumeRefusal }) => (volumeHost ?? volumeRefusal) !== undefined);
    const isSeeded = sharedVolumesOf(draft, of).some((name) => seeded.includes(name));
    if (app.mode === 'global' || unit.length > 1 || isFixed || isSeeded || definition.dataPaths?.length) return false;
    machines ??= (fleet.newMachines?.() ?? []).map((host) => freeOn(host, [], () => false));
    for (const [index, machine] of machines.entries()) {
      const left = take(machine, unit);
      if ('reason' in left) continue;
      machines[index] = left;
      if (!reported.has(of))
        draft.report('warning', msg('machine-pools.plan-waits', { name: app.name }), definition.at);
      reported.add(of);
      return true;
    }
    return false;
  };
}

/** Locates the apps as they will be after the deploy, as far as their hosts are chosen. */
export function plannedHostsOf(apps: readonly DraftedApp[], fleet: Fleet, chosen: ReadonlyMap<string, Host>): HostsOf {
  const ofStack = fleet.containers.filter((each) => each.stack === apps[0]?.app.stack && isReachable(each));
  return (name) => {
    const drafted = apps.find(({ app }) => app.name === name);
    const running = ofStack.filter(({ app }) => app === name);
    if (drafted === undefined) return running.map(({ hostId }) => hostId);
    if (isJob(drafted.app)) return [];
    const { app, deployment, version, change } = drafted;
    const volumes = fleet.volumesOf(app, deployment.cluster, version);
    const stays = change === 'unchanged' || version.number === running[0]?.version;
    return [...Array(deployment.replicas).keys()].flatMap((number) => {
      const kept = stays ? running[number]?.hostId : undefined;
      const planned = change === 'unchanged' || hasOwnRules(version.spec) ? undefined : chosen.get(`${name}@${number}`);
      return volumes.of(number).volumeHost ?? kept ?? planned?.id ?? [];
    });
  };
}

/** Returns how badly each host suits a unit. The first of some tied apps goes where the later ones fit too, and if possible stays where it is. */
function unitCostsOf(
  unit: readonly Replica[],
  later: readonly Replica[][],
  relations: Relations,
  hostsOf: HostsOf,
  byHost: ReadonlyMap<HostId, readonly Container[]>,
): (left: Free) => number {
  const apps = [...new Set(unit.map(({ of }) => of.app))];
  const costs = apps.map(({ name }) => hostCostsOf(relations, name, hostsOf));
  const group = apps.flatMap(({ name }) => tiedGroupOf(relations, name));
  const tied = group.length === 0 ? [] : later.filter((each) => each.some(({ of }) => group.includes(of.app.name)));
  return (left) => {
    const cost = costs.reduce((sum, of) => sum + of(left.host.id), 0);
    if (group.length === 0) return cost;
    const isHere =
      byHost.get(left.host.id)?.some(({ appUid }) => apps.some(({ uid }) => uid === appUid)) ||
      apps.some(({ name }) => hostsOf(name).includes(left.host.id));
    return cost + ('reason' in take(left, tied.flat()) ? 0.5 : 0) + (isHere ? 0 : 0.25);
  };
}

/**
 * Checks that all apps fit at once, and reports those that do not. The most restricted and the largest go first, each to the
 * host that suits its related apps, or else has the most free memory. Auctions make the real choice, except for apps with shared data.
 *
 * @param isLeaving whether a container is replaced or removed, so that its resources count as free
 * @param seeded the volumes that are filled before their app starts
 * @returns a host for each app, and for each replica as `APP@NUMBER`. One that is not in the stack of the first is `STACK/APP`
 */
export function planHosts(
  draft: Draft,
  apps: readonly DraftedApp[],
  fleet: Fleet,
  isLeaving: (container: Container) => boolean,
  seeded: readonly string[] = [],
  relations: Relations = { peerGroups: [], ties: [] },
): ReadonlyMap<string, Host> {
  const byHost = Map.groupBy(fleet.containers, ({ hostId }) => hostId);
  const free = new Map<HostId, Free>(
    fleet.hosts.map((host) => [host.id, freeOn(host, byHost.get(host.id) ?? [], isLeaving)]),
  );
  const sizeOf = (unit: Replica[]) =>
    unit.reduce((sum, { requirement }) => sum + requirement.memoryReservationBytes, 0);
  const isRestricted = (unit: Replica[]) =>
    Number(
      unit.some(
        ({ volumeHost, requirement }) =>
          volumeHost !== undefined || requirement.constraints.length > 0 || requirement.volumePlugins !== undefined,
      ),
    );
  const nameOf = ({ app }: DraftedApp) => (app.stack === apps[0]?.app.stack ? app.name : `${app.stack}/${app.name}`);
  const chosen = new Map<string, Host>();
  const reported = new Set<DraftedApp>();
  const displacing = new Set<DraftedApp>();
  const takeNewMachine = newMachineTaker(draft, fleet, seeded);
  const units = unitsOf(draft, apps, fleet);
  const hostsOf = plannedHostsOf(apps, fleet, chosen);
  for (const unit of units.sort((a, b) => isRestricted(b) - isRestricted(a) || sizeOf(b) - sizeOf(a))) {
    const changed = unit.find(({ of }) => of.change !== 'unchanged')?.of;
    if (changed !== undefined && reported.has(changed)) continue;
    const tryAll = (displaceable?: DisplaceableOn) =>
      [...free.values()].map((each) => ({ name: each.host.name, ...take(each, unit, displaceable) }));
    const withoutPreemption = tryAll();
    const displaces = withoutPreemption.every((result) => 'reason' in result);
    const results = displaces ? tryAll(displaceableIn(draft, byHost, isLeaving)) : withoutPreemption;
    const costOf = unitCostsOf(unit, units.slice(units.indexOf(unit) + 1), relations, hostsOf, byHost);
    const fits = results
      .flatMap((result) => ('reason' in result ? [] : result))
      .map((fit) => ({ ...fit, cost: costOf(fit) }))
      .sort((a, b) => a.cost - b.cost || b.freeBytes - a.freeBytes);
    for (const fit of changed?.app.mode === 'global' ? fits : fits.slice(0, 1)) {
      free.set(fit.host.id, fit);
      for (const { of, number } of unit) chosen.set(nameOf(of), fit.host).set(`${nameOf(of)}@${number}`, fit.host);
    }
    if (displaces && fits.length > 0 && changed !== undefined && !displacing.has(changed)) {
      displacing.add(changed);
      draft.report('warning', msg('priorities.plan-displaces', { name: changed.app.name }), changed.definition.at);
    }
    if (fits.length > 0 || changed === undefined || takeNewMachine(changed, unit)) continue;
    reported.add(changed);
    const names = [...new Set(unit.map(({ of }) => of.app.name))];
    const reasons = results.flatMap((result) =>
      'reason' in result ? msg('common.labelled', { label: result.name, text: result.reason }) : [],
    );
    const lost = unit.flatMap(({ volumeRefusal }) => (volumeRefusal ? fromDetail(volumeRefusal) : []));
    draft.report(
      'error',
      lost[0] ?? msg('stacks.no-fit', { names, reasons: reasons.slice(0, HOSTS_NAMED_MAX) }),
      changed.definition.at,
    );
  }
  return chosen;
}
