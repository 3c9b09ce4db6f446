import type { HostId } from '../../../../protocol/ids.ts';
import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Container, Host } from '../../../../protocol/schemas/foundation/host.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { isReachable } from '../../../foundation/hosts/core/placed-container.ts';
import {
  type HostsOf,
  hasOwnRules,
  hostCostsOf,
  type Relations,
  tiedGroupOf,
} from '../../../storage/volumes/core/related-apps.ts';
import type { HostView } from '../../../workloads/placement/core/filter.ts';
import type { Draft } from './draft.ts';
import { type Capacity, capacityOf, type DisplaceableOn, displaceableIn, type Fleet, take } from './host-capacity.ts';
import type { DraftedApp } from './plan-apps.ts';
import { PlannedGpus } from './planned-gpus.ts';
import { type ReplicaGroup, replicaGroupsOf, sharedVolumesOf } from './replica-groups.ts';

// Checks that all apps of a stack fit at once, so that a deploy does not fail halfway for lack of room.
// Auctions make the real choice of hosts, except for apps with shared data.
//
// - The replicas that are hardest to place go first: those that only some hosts can run, and then the largest.
// - Each goes to the host that best suits its related apps. Among equal hosts, it takes the one with the least used GPUs if it needs
//   some, and then the one with the most free memory.
// - One that fits nowhere may displace containers of a lower priority, or else wait for a new machine of a pool. Both are warnings.
// - Otherwise its app is an error. An unchanged app is never reported, because the deploy does not place it.

const HOSTS_NAMED_MAX = 8;
/** Relations cost whole numbers, so these two only decide between hosts that suit them equally well. */
const NO_ROOM_FOR_TIED_COST = 0.5;
const MOVE_COST = 0.25;

/**
 * Chooses a host for each replica, and reports the apps that do not fit.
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
  seeded: readonly string[],
  relations: Relations = { peerGroups: [], ties: [] },
): ReadonlyMap<string, Host> {
  const byHost = Map.groupBy(fleet.containers, ({ hostId }) => hostId);
  const capacities = new Map(
    fleet.hosts.map((host) => [host.id, capacityOf(host, byHost.get(host.id) ?? [], isLeaving)]),
  );
  const chosen = new Map<string, Host>();
  const surroundings = { relations, byHost, hostsOf: plannedHostsOf(apps, fleet, chosen) };
  const displaceableOn = displaceableIn(draft.view, byHost, isLeaving);
  const takeNewMachine = newMachineTaker(draft, fleet, seeded);
  const warnOfDisplacing = oncePerApp(draft, (name) => msg('priorities.plan-displaces', { name }));
  const gpus = new PlannedGpus(draft.before, byHost, isLeaving);
  const unplaced = new Set<DraftedApp>();

  const groups = replicaGroupsOf(draft, apps, fleet.volumesOf).sort(hardestFirst);
  for (const [index, group] of groups.entries()) {
    const changed = group.find(({ drafted }) => drafted.change !== 'unchanged')?.drafted;
    if (changed !== undefined && unplaced.has(changed)) continue;
    const { fits, reasons, isDisplacing } = findFits([...capacities.values()], group, displaceableOn);
    const ranked = bestFirst(fits, costsOf(group, groups.slice(index + 1), surroundings), ({ host }) =>
      gpus.loadOf(host, group),
    );
    for (const left of changed?.app.mode === 'global' ? ranked : ranked.slice(0, 1)) {
      capacities.set(left.host.id, left);
      gpus.add(left.host, group);
      for (const key of keysOf(group, apps[0]?.app.stack)) chosen.set(key, left.host);
    }

    if (changed === undefined) continue;
    if (fits.length > 0 && isDisplacing) warnOfDisplacing(changed);
    if (fits.length > 0 || takeNewMachine(changed, group)) continue;
    unplaced.add(changed);
    draft.report('error', whyNoFit(group, reasons), changed.definition.at);
  }
  return chosen;
}

function hardestFirst(a: ReplicaGroup, b: ReplicaGroup): number {
  return Number(isRestricted(b)) - Number(isRestricted(a)) || memoryBytesOf(b) - memoryBytesOf(a);
}

const isRestricted = (group: ReplicaGroup): boolean =>
  group.some(
    ({ volumeHost, requirement }) =>
      volumeHost !== undefined ||
      requirement.constraints.length > 0 ||
      (requirement.volumePlugins ?? requirement.gpus) !== undefined,
  );

const memoryBytesOf = (group: ReplicaGroup): number =>
  group.reduce((sum, { requirement }) => sum + requirement.memoryReservationBytes, 0);

/** Tries a group on all hosts. It may displace other containers only if no host has room without that. */
function findFits(capacities: readonly Capacity[], group: ReplicaGroup, displaceableOn: DisplaceableOn) {
  const inFreeRoom = tryHosts(capacities, group);
  if (inFreeRoom.fits.length > 0) return { ...inFreeRoom, isDisplacing: false };
  return { ...tryHosts(capacities, group, displaceableOn), isDisplacing: true };
}

/** Returns what would be left on each host that can take a group, and the reason of each other host. */
function tryHosts(capacities: readonly Capacity[], group: ReplicaGroup, displaceableOn?: DisplaceableOn) {
  const fits: Capacity[] = [];
  const reasons: Message[] = [];
  for (const capacity of capacities) {
    const result = take(capacity, group, displaceableOn);
    if ('reason' in result) reasons.push(msg('common.labelled', { label: capacity.host.name, text: result.reason }));
    else fits.push(result);
  }
  return { fits, reasons };
}

function bestFirst(
  fits: readonly Capacity[],
  costOf: (left: Capacity) => number,
  gpuLoadOf: (left: Capacity) => number,
): Capacity[] {
  return fits
    .map((left) => ({ left, cost: costOf(left), gpuLoad: gpuLoadOf(left) }))
    .sort((a, b) => a.cost - b.cost || a.gpuLoad - b.gpuLoad || b.left.freeBytes - a.left.freeBytes)
    .map(({ left }) => left);
}

/** Where the other apps are, and how they are related. */
interface Surroundings {
  readonly relations: Relations;
  readonly hostsOf: HostsOf;
  readonly byHost: ReadonlyMap<HostId, readonly Container[]>;
}

/**
 * Returns a function that says how badly a host suits a group. The first of some tied apps goes where the later ones fit too, and if
 * possible stays where it is.
 */
function costsOf(
  group: ReplicaGroup,
  later: readonly ReplicaGroup[],
  { relations, hostsOf, byHost }: Surroundings,
): (left: Capacity) => number {
  const apps = [...new Set(group.map(({ drafted }) => drafted.app))];
  const costsOfApps = apps.map(({ name }) => hostCostsOf(relations, name, hostsOf));
  const relationCostOf = ({ host }: Capacity) => costsOfApps.reduce((sum, costOf) => sum + costOf(host.id), 0);
  const tiedNames = apps.flatMap(({ name }) => tiedGroupOf(relations, name));
  if (tiedNames.length === 0) return relationCostOf;

  const tied = later.filter((each) => each.some(({ drafted }) => tiedNames.includes(drafted.app.name))).flat();
  return (left) => {
    const hasRoomForTied = !('reason' in take(left, tied));
    const isHere =
      byHost.get(left.host.id)?.some(({ appUid }) => apps.some(({ uid }) => uid === appUid)) ||
      apps.some(({ name }) => hostsOf(name).includes(left.host.id));
    return relationCostOf(left) + (hasRoomForTied ? 0 : NO_ROOM_FOR_TIED_COST) + (isHere ? 0 : MOVE_COST);
  };
}

/** Returns the keys of a group's apps and replicas in the result of `planHosts`. */
function keysOf(group: ReplicaGroup, ownStack: string | undefined): string[] {
  return group.flatMap(({ drafted: { app }, number }) => {
    const name = app.stack === ownStack ? app.name : `${app.stack}/${app.name}`;
    return [name, `${name}@${number}`];
  });
}

/** Explains why a group fits nowhere. If one of its volumes cannot be used, the reasons of the hosts add nothing. */
function whyNoFit(group: ReplicaGroup, reasons: readonly Message[]): Message {
  const [volumeRefusal] = group.flatMap((replica) => replica.volumeRefusal ?? []);
  if (volumeRefusal) return fromDetail(volumeRefusal);
  const names = [...new Set(group.map(({ drafted }) => drafted.app.name))];
  return msg('stacks.no-fit', { names, reasons: reasons.slice(0, HOSTS_NAMED_MAX) });
}

/** Returns a function that puts a group on a machine that a pool could add, and says whether it fits on one. */
function newMachineTaker(
  draft: Draft,
  fleet: Fleet,
  seeded: readonly string[],
): (drafted: DraftedApp, group: ReplicaGroup) => boolean {
  let machines: Capacity<HostView>[] | undefined;
  const warnOfWaiting = oncePerApp(draft, (name) => msg('machine-pools.plan-waits', { name }));
  return (drafted, group) => {
    if (needsExistingHost(draft, drafted, group, seeded)) return false;
    machines ??= (fleet.newMachines?.() ?? []).map((host) => capacityOf(host, []));
    for (const [index, machine] of machines.entries()) {
      const left = take(machine, group);
      if ('reason' in left) continue;
      machines[index] = left;
      warnOfWaiting(drafted);
      return true;
    }
    return false;
  };
}

/** Checks whether a group cannot wait for a new machine. The plan must name the host of shared, existing or seeded data. */
function needsExistingHost(draft: Draft, drafted: DraftedApp, group: ReplicaGroup, seeded: readonly string[]): boolean {
  const { app, definition } = drafted;
  const isSharing = group.length > 1;
  const hasExistingVolume = group.some(({ volumeHost, volumeRefusal }) => (volumeHost ?? volumeRefusal) !== undefined);
  const hasSeededVolume = sharedVolumesOf(draft, drafted).some((name) => seeded.includes(name));
  const hasDataPath = (definition.dataPaths ?? []).length > 0;
  return app.mode === 'global' || isSharing || hasExistingVolume || hasSeededVolume || hasDataPath;
}

/** Returns a function that reports a warning about an app once, however many of its replicas it applies to. */
function oncePerApp(draft: Draft, warningOf: (name: string) => Message): (drafted: DraftedApp) => void {
  const warned = new Set<DraftedApp>();
  return (drafted) => {
    if (!warned.has(drafted)) draft.report('warning', warningOf(drafted.app.name), drafted.definition.at);
    warned.add(drafted);
  };
}

/** Locates the apps as they will be after the deploy, as far as their hosts are chosen. It sees later additions to `chosen`. */
export function plannedHostsOf(apps: readonly DraftedApp[], fleet: Fleet, chosen: ReadonlyMap<string, Host>): HostsOf {
  const ofStack = fleet.containers.filter((each) => each.stack === apps[0]?.app.stack && isReachable(each));
  return (name) => {
    const drafted = apps.find(({ app }) => app.name === name);
    const running = ofStack.filter(({ app }) => app === name);
    if (drafted === undefined) return running.map(({ hostId }) => hostId);
    if (isJob(drafted.app)) return [];
    const { app, deployment, version, change } = drafted;
    const volumes = fleet.volumesOf(app, deployment.cluster, version);
    const keepsContainers = change === 'unchanged' || version.number === running[0]?.version;
    const followsPlan = change !== 'unchanged' && !hasOwnRules(version.spec);
    return [...Array(deployment.replicas).keys()].flatMap((number) => {
      const kept = keepsContainers ? running[number]?.hostId : undefined;
      const planned = followsPlan ? chosen.get(`${name}@${number}`)?.id : undefined;
      return volumes.of(number).volumeHost ?? kept ?? planned ?? [];
    });
  };
}
