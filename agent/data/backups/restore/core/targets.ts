import type { Message } from '../../../../../protocol/messages/template.ts';
import type { RestoredVolume } from '../../../../../protocol/schemas/data/backups/backup.ts';
import type { RestoreRequest } from '../../../../../protocol/schemas/data/backups/restore.ts';
import type { RestoreTarget } from '../../../../../protocol/schemas/data/backups/restore-operation.ts';
import type { Host } from '../../../../../protocol/schemas/foundation/host.ts';
import type { CopyFacts } from '../../../../../protocol/schemas/storage/volume.ts';
import type { App } from '../../../../../protocol/schemas/workloads/app.ts';
import { overlay } from '../../../../foundation/catalog/core/overlay.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { readCluster } from '../../../../foundation/hosts/core/clusters.ts';
import { currentCopy } from '../../../../storage/volumes/core/copies.ts';
import { changeCopies } from '../../../../storage/volumes/core/copy-writes.ts';
import { readDatabase } from '../../../../storage/volumes/core/database-owners.ts';
import type { HostStates } from '../../../../storage/volumes/core/locations.ts';
import { whyStranded } from '../../../../storage/volumes/core/locations.ts';
import { linkedVolumes, usesOfAll } from '../../../../storage/volumes/core/mounts.ts';
import { hostNameOf } from '../../../../storage/volumes/core/start-operation.ts';
import { brokenRuleOf, targetOf } from '../../../../traffic/network/core/database-links.ts';
import { appRecords } from '../../../../workloads/apps/records.ts';
import { refuseAsUnsuitable } from '../../../../workloads/placement/core/filter.ts';
import { requirementOf } from '../../../../workloads/placement/core/requirement.ts';
import { linksTo } from '../../../links/core/links.ts';

type AppId = Pick<App, 'stack' | 'name'>;

export const includesApp = (apps: readonly AppId[], { stack, name }: AppId): boolean =>
  apps.some((each) => each.stack === stack && each.name === name);

export const distinctApps = (apps: readonly AppId[]): AppId[] => [
  ...new Map(apps.map(({ stack, name }) => [`${stack}/${name}`, { stack, name }])).values(),
];

/** Lists the apps that mount any of these volumes. */
export const usersOf = (view: CatalogView, volumes: readonly Pick<RestoreTarget, 'stack' | 'volume'>[]): App[] =>
  volumes.flatMap(({ stack, volume }) => usesOfAll(view, stack, [volume])).map(({ app }) => app);

/** Checks whether a target has data today, which the restore would replace. */
export const hasData = (view: CatalogView, { stack, volume }: RestoreTarget): boolean =>
  currentCopy(view, stack, volume) !== undefined;

/** Returns the copy that a target will get, for a draft of the catalog. */
export const draftCopyOf = (view: CatalogView, { stack, volume, hostId }: RestoreTarget): CopyFacts => ({
  stack,
  volume,
  id: 'draft',
  hostId,
  hostName: hostNameOf(view, hostId),
  dockerName: '',
});

/** Returns why the replicas of a target could not mount it on its host, once the other targets are on theirs. */
export function whyTargetStranded(
  view: CatalogView,
  target: RestoreTarget,
  all: readonly RestoreTarget[],
  stateOf: HostStates,
): Message | undefined {
  const { stack, volume: name, hostId } = target;
  if (currentCopy(view, stack, name)?.hostId === hostId) return undefined;
  const others = all.flatMap((each) =>
    each === target ? [] : changeCopies(view, { do: 'activate', copy: draftCopyOf(view, each) }),
  );
  return whyStranded(overlay(view, others), { stack, name }, draftCopyOf(view, target), stateOf);
}

/** Checks whether the apps in `view` rule out the host of a target, or mount it together with a volume on another host. */
export function isMisplaced(view: CatalogView, { stack, volume, hostId }: RestoreTarget, hosts: readonly Host[]) {
  const host = hosts.find(({ id }) => id === hostId);
  const linked = linkedVolumes(view, stack, volume);
  if (linked.some((name) => (currentCopy(view, stack, name)?.hostId ?? hostId) !== hostId)) return true;
  return usesOfAll(view, stack, linked).some(({ app, cluster, version }) => {
    const selector = readCluster(view, cluster)?.selector ?? [];
    return host && refuseAsUnsuitable(host, requirementOf(app, { cluster }, version, selector), selector);
  });
}

/** Returns the volume that gets stored data. That of a database goes to its volume, which has another name if it was created again. */
export function targetFor(view: CatalogView, stored: RestoredVolume, into?: RestoreRequest['into']): RestoreTarget {
  const { hostId, refs, sizeBytes, addedBytes, database, dataSince } = stored;
  const { createdAt: _, ...settings } = stored.settings;
  const data = { refs, sizeBytes, addedBytes, ...(stored.replay && { replay: stored.replay }) };
  if (into) return { stack: into.stack, volume: into.name, hostId, data };
  const volume = (database && readDatabase(view, stored.stack, database.name)?.volume) ?? stored.name;
  return { stack: stored.stack, volume, hostId, data, settings, ...(dataSince && { dataSince }) };
}

/** Lists the stacks and apps outside a stack that may use a database. Apps in the database's own stack need no link. */
export function otherClientsOf(view: CatalogView, stack: string, { stack: owner, name }: AppId): string[] {
  const linked = linksTo(view, owner, name).filter((link) => link.stack !== stack && !brokenRuleOf(view, link));
  const hasNeighbor =
    owner !== stack && view.list(appRecords.prefix(owner)).some(({ value }) => !readDatabase(view, owner, value.name));
  return [...new Set([...linked.map(targetOf), ...(hasNeighbor ? [owner] : [])])];
}
