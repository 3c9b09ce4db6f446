import { isRemote } from '../../../../protocol/storage/volume-mounts.ts';
import { fromAllContainers } from '../../../../protocol/workloads/extra-containers.ts';
import { overlaps } from '../../../../protocol/workloads/system-paths.ts';
import { readCluster } from '../../../foundation/hosts/core/clusters.ts';
import { readVolume } from '../../../storage/volumes/core/copies.ts';
import { pluginsOf } from '../../../storage/volumes/core/mounts.ts';
import type { ReplicaVolumes, VolumePlacement } from '../../../workloads/apps/core/deploy/version-volumes.ts';
import type { HostLimits } from '../../../workloads/placement/core/filter.ts';
import { requirementOf } from '../../../workloads/placement/core/requirement.ts';
import type { Requirement } from '../../../workloads/placement/core/types.ts';
import type { Draft } from './draft.ts';
import type { DraftedApp } from './plan-apps.ts';

// Replicas that share a local volume or a data path must run on one host, so a plan places them as one group.
// That also holds through other apps: if `web` shares one volume with `worker` and another with `cron`, all three are one group.
// Every other replica is a group of its own.

export interface Replica extends ReplicaVolumes {
  readonly drafted: DraftedApp;
  readonly number: number;
  readonly requirement: Requirement;
  readonly selector: HostLimits['selector'];
}

export type ReplicaGroup = readonly Replica[];

interface SharingGroup {
  readonly stack: string;
  /** The names of volumes, and the data paths. */
  readonly storage: readonly string[];
  readonly replicas: ReplicaGroup;
}

type VolumesOf = VolumePlacement['ofVersion'];

/** Groups the replicas that must run on one host. The groups that share storage come first. */
export function replicaGroupsOf(draft: Draft, apps: readonly DraftedApp[], volumesOf: VolumesOf): ReplicaGroup[] {
  const single: ReplicaGroup[] = [];
  let sharing: SharingGroup[] = [];
  for (const drafted of apps) {
    const { app, definition } = drafted;
    const storage = app.mode === 'global' ? [] : [...sharedVolumesOf(draft, drafted), ...(definition.dataPaths ?? [])];
    const replicas = replicasOf(draft, drafted, volumesOf, storage.length > 0);
    if (storage.length === 0) single.push(...replicas.map((replica) => [replica]));
    else sharing = withGroup(sharing, { stack: app.stack, storage, replicas });
  }
  return [...sharing.map(({ replicas }) => replicas), ...single];
}

/** Lists the local volumes that all replicas of an app share. */
export const sharedVolumesOf = ({ view }: Draft, { app, definition }: DraftedApp): string[] =>
  fromAllContainers(definition.spec, ({ volumes }) => volumes)
    .filter(({ name, sharing }) => sharing !== 'per-replica' && !isRemote(readVolume(view, app.stack, name)))
    .map(({ name }) => name);

/** Lists the replicas to place. A job or a global app has one. So has an app that is scaled to 0, if its storage needs a host. */
function replicasOf({ view }: Draft, drafted: DraftedApp, volumesOf: VolumesOf, hasStorage: boolean): Replica[] {
  const { app, deployment, version } = drafted;
  const selector = readCluster(view, deployment.cluster)?.selector ?? [];
  const requirement = requirementOf(app, deployment, version, selector, pluginsOf(view, app, version));
  const volumes = volumesOf(app, deployment.cluster, version);
  const minimum = hasStorage ? 1 : 0;
  const length = app.mode === undefined ? Math.max(deployment.replicas, minimum) : 1;
  return Array.from({ length }, (_, number) => ({ drafted, number, requirement, selector, ...volumes.of(number) }));
}

/** Adds a group, and merges it with those that use any of its storage. */
function withGroup(groups: readonly SharingGroup[], added: SharingGroup): SharingGroup[] {
  // A linked database in another stack may have a volume of the same name.
  const isSharing = ({ stack, storage }: SharingGroup) =>
    stack === added.stack && storage.some((a) => added.storage.some((b) => overlaps(a, b)));
  const joined = [...groups.filter(isSharing), added];
  const merged = {
    stack: added.stack,
    storage: joined.flatMap(({ storage }) => storage),
    replicas: joined.flatMap(({ replicas }) => replicas),
  };
  return [...groups.filter((group) => !joined.includes(group)), merged];
}
