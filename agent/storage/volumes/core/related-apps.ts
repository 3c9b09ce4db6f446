import type { HostId } from '../../../../protocol/ids.ts';
import { fullName, parseImageReference } from '../../../../protocol/images/image-reference.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { isSystemPath } from '../../../../protocol/workloads/system-paths.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { type HostTie, hostTiesOf, settingTextsOf } from '../../../workloads/placement/core/host-ties.ts';
import { volumeRecords } from '../records.ts';
import { currentCopy } from './copies.ts';
import { readDatabase } from './database-owners.ts';
import { isWritableBind } from './mounts.ts';

/** What the specs of a stack's apps imply about their hosts. It is computed, not stored, so a new app changes no other app's version. */
export interface Relations {
  /** Each group has the *peers* of one clustered service, such as ZooKeeper. They should have different hosts. */
  readonly peerGroups: readonly (readonly string[])[];
  readonly ties: readonly HostTie[];
}

/** Returns the hosts that an app of the stack has, or is about to get. */
export type HostsOf = (app: string) => readonly HostId[];

interface Deployed {
  readonly name: string;
  readonly spec: VersionSpec;
}

/** Finds the related apps of a stack. Global apps have no choice of hosts, and managed databases are independent of each other. */
export function relationsOf(view: CatalogView, stack: string): Relations {
  const apps = view.list(appRecords.prefix(stack)).flatMap(({ value: app }) => {
    const [deployment] = app.deployments;
    const spec = deployment && readVersion(view, app, deployment.version)?.spec;
    if (!spec || app.mode === 'global' || app.state !== 'active' || readDatabase(view, stack, app.name)) return [];
    return { name: app.name, spec, isSingle: !isJob(app) && deployment.replicas === 1 };
  });
  const withImageData = view
    .list(volumeRecords.prefix(stack))
    .flatMap(({ value: { name, image } }) => (image && !currentCopy(view, stack, name)?.isDisposable ? image.app : []));
  // Tags do not count, because peers are upgraded one by one.
  const byImage = Map.groupBy(
    apps.filter(({ isSingle }) => isSingle),
    ({ spec }) => fullName(parseImageReference(spec.image)?.name ?? spec.image),
  );
  const groups = [...byImage.values()].map((alike) => peersAmong(alike, withImageData));
  return { peerGroups: groups.filter((peers) => peers.length > 1), ties: hostTiesOf(apps) };
}

/**
 * Returns those apps of one image that have data of their own. An image's `VOLUME` is unknown until its first start, so an app also
 * counts if one of its settings lists it with two others, as `ZOO_SERVERS` does.
 */
function peersAmong(alike: readonly Deployed[], withImageData: readonly string[]): string[] {
  const dataOf = ({ spec: { volumes = [], binds = [] } }: Deployed) => [
    ...new Set(volumes.flatMap(({ name, readOnly }) => (readOnly ? [] : name))),
    ...binds.filter(isWritableBind).flatMap((bind) => bind.split(':', 1).filter((path) => !isSystemPath(path))),
  ];
  const writers = Map.groupBy(alike.flatMap(dataOf), (data) => data);
  const names = new Set(alike.map(({ name }) => name));
  const isListed = ({ name, spec }: Deployed) =>
    settingTextsOf(spec)
      .map((text) => names.intersection(new Set(text.match(/(?<![\w-])[\w-]+(?=:\d)/g))))
      .some((listed) => listed.size > 2 && listed.has(name));
  const hasOwnData = (app: Deployed) =>
    withImageData.includes(app.name) || dataOf(app).some((data) => writers.get(data)?.length === 1);
  return alike.filter((app) => hasOwnData(app) || isListed(app)).map(({ name }) => name);
}

/** Lists the other peers of an app. */
export const peersOf = ({ peerGroups }: Relations, app: string): string[] =>
  peerGroups.find((peers) => peers.includes(app))?.filter((peer) => peer !== app) ?? [];

/** Lists the apps that are tied directly to one, in either direction. */
export const tiedTo = ({ ties }: Relations, name: string): string[] =>
  ties.flatMap(({ app, needed }) => {
    if (app === name) return needed;
    return needed === name ? app : [];
  });

/** Lists, sorted, the apps that belong on one host with this one, including itself. It is empty for an app without ties. */
export function tiedGroupOf(relations: Relations, app: string): string[] {
  const group = new Set(tiedTo(relations, app));
  for (const next of group) for (const other of tiedTo(relations, next)) group.add(other);
  return [...group].sort();
}

/** Checks whether an app has placement preferences of its own. They replace those from its relations. */
export const hasOwnRules = ({ affinity = [], spread = [] }: VersionSpec): boolean =>
  affinity.length + spread.length > 0;

/** Checks whether relations choose an app's host. */
export const followsRelations = (relations: Relations, app: string, spec: VersionSpec): boolean =>
  !hasOwnRules(spec) && peersOf(relations, app).length + tiedTo(relations, app).length > 0;

/** Returns how badly each host suits an app, as a whole number. An app with ties ignores its peers, because it does not work alone. */
export function hostCostsOf(relations: Relations, app: string, hostsOf: HostsOf): (hostId: HostId) => number {
  const group = tiedGroupOf(relations, app).filter((other) => other !== app);
  const direct = tiedTo(relations, app);
  const weights =
    group.length > 0
      ? group.map((other) => ({ hosts: hostsOf(other), cost: direct.includes(other) ? -group.length : -1 }))
      : peersOf(relations, app).map((peer) => ({ hosts: hostsOf(peer), cost: 1 }));
  return (hostId) => weights.reduce((sum, { hosts, cost }) => (hosts.includes(hostId) ? sum + cost : sum), 0);
}

/** Describes the peers that share a host, and the tied apps that do not. */
export function misplacedAmong({ peerGroups, ties }: Relations, hostsOf: HostsOf, nameOf: (hostId: HostId) => string) {
  const together = peerGroups
    .flatMap((peers) => [...Map.groupBy(peers, (peer) => hostsOf(peer)[0])])
    .flatMap(([hostId, apps]) =>
      hostId && apps.length > 1
        ? { apps, message: msg('placement.peers-together', { apps, host: nameOf(hostId) }) }
        : [],
    );
  const apart = ties.flatMap(({ app, needed, through }) => {
    const others = [...new Set(hostsOf(needed))];
    const alone = hostsOf(app).find((hostId) => !others.includes(hostId));
    if (alone === undefined || others.length === 0) return [];
    const params = { app, needed, through, host: nameOf(alone), hosts: others.map(nameOf) };
    return { apps: [app, needed], message: msg('placement.tied-apart', params) };
  });
  return { together, apart };
}
