import type { Digest } from '../../../../protocol/digest.ts';
import { parseResolvedImage } from '../../../../protocol/images/image-reference.ts';
import type { VolumeDeletion } from '../../../../protocol/schemas/storage/volume-deletion.ts';
import type { DanglingReference } from '../../../../protocol/schemas/tenancy/dangling-reference.ts';
import { DEFAULT_NETWORK } from '../../../../protocol/schemas/traffic/network.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { imagesOf } from '../../../../protocol/workloads/extra-containers.ts';
import { mapReadable } from '../../../foundation/catalog/core/reading.ts';
import type { RecordKey } from '../../../foundation/catalog/core/record-kind.ts';
import type { Write } from '../../../foundation/catalog/core/verdict.ts';
import { clusterRecords } from '../../../foundation/hosts/records.ts';
import { manifestRecords } from '../../../images/registry/records.ts';
import { mustRestore, restoreVolume, usersOf } from '../../../storage/volumes/core/deletions.ts';
import { databaseRecords, deletionRecords } from '../../../storage/volumes/records.ts';
import { deployedAttachments } from '../../../traffic/network/core/desired-state.ts';
import { networkRecords } from '../../../traffic/network/records.ts';
import { versionsInUse } from '../../../workloads/apps/core/delete-versions.ts';
import { fileChunksOf } from '../../../workloads/apps/core/files.ts';
import { withoutDeploys } from '../../../workloads/apps/core/stacks.ts';
import { readVersion, versionIdOf } from '../../../workloads/apps/core/versions.ts';
import { appRecords, stackRecords, versionRecords } from '../../../workloads/apps/records.ts';
import { appsBySecret, liveSecret } from '../../../workloads/secrets/core/usage.ts';
import { deletedValue, type RepairView } from './repair.ts';

/** A missing record that an app refers to. `writes` restores it, and is empty if that is not possible. */
interface Missing extends Pick<DanglingReference, 'kind' | 'name'> {
  readonly writes: readonly Write[];
}

/** Lists what is missing for an app's deployments and for some of its versions, apart from secrets. */
export function missingRecords(view: RepairView, app: App, numbers: Iterable<number>): Missing[] {
  const { stack, uid } = app;
  const volumes = view
    .list(deletionRecords.prefix(stack))
    .filter(({ value }) => mustRestore(view, stack, value.volume.name) && usersOf(view, value).includes(uid));
  return [
    // The removal of a stack has deleted the content of its deploys.
    ...ifMissing(view, 'stack', stack, stackRecords.key(stack), withoutDeploys),
    ...app.deployments.flatMap(({ cluster }) =>
      cluster === 'default' ? [] : ifMissing(view, 'cluster', cluster, clusterRecords.key(cluster)),
    ),
    ...deployedAttachments(view, app).flatMap(({ name }) =>
      name === DEFAULT_NETWORK ? [] : ifMissing(view, 'network', name, networkRecords.key(name)),
    ),
    ...volumes.map(
      ({ value }): Missing => ({
        kind: 'volume',
        name: value.volume.name,
        writes: [...restoreVolume(view, value), ...restoreDatabase(view, value)],
      }),
    ),
    ...[...numbers].flatMap((number) => missingOfVersion(view, app, number)),
  ];
}

/** Brings back the database that was removed together with a volume. */
function restoreDatabase(view: RepairView, { database }: VolumeDeletion): Write[] {
  if (database === undefined) return [];
  const key = databaseRecords.key(database.stack, database.name);
  return view.get(key) === undefined ? [{ key, value: database }] : [];
}

function ifMissing<T extends object>(
  view: RepairView,
  kind: Missing['kind'],
  name: string,
  key: RecordKey<T>,
  restored = (value: T) => value,
): Missing[] {
  if (view.get(key) !== undefined) return [];
  const value = deletedValue(view, key);
  return [{ kind, name, writes: value === undefined ? [] : [{ key, value: restored(value) }] }];
}

function missingOfVersion(view: RepairView, app: App, number: number): Missing[] {
  const named = { kind: 'version', name: `v${number}` } as const;
  const version = readVersion(view, app, number);
  if (version === undefined) return [{ ...named, writes: [] }];
  const key = versionRecords.key(app.stack, app.name, number);
  const stored = view.get(key);
  const isStored = stored?.appUid === version.appUid && versionIdOf(stored) === versionIdOf(version);
  return [
    ...(isStored ? [] : [{ ...named, writes: [{ key, value: version }] }]),
    ...fileChunksOf(version).flatMap((chunk) => ifMissing(view, 'file', chunk.path, chunk.key)),
    ...imagesOf(version)
      .flatMap(({ resolvedImage = '' }) => parseResolvedImage(resolvedImage) ?? [])
      .flatMap(({ repository, digest }) => missingOfImage(view, repository, digest)),
  ];
}

/** Only a deleted manifest counts, because the platforms of an upstream image have no record until a host pulls them. */
function missingOfImage(view: RepairView, repository: string, root: Digest): Missing[] {
  const digests = new Set([root]);
  const missing: Missing[] = [];
  for (const digest of digests) {
    const key = manifestRecords.key(repository, digest);
    if (view.record(key)?.deleted === true) missing.push(...ifMissing(view, 'image', `${repository}@${root}`, key));
    for (const child of (view.get(key) ?? deletedValue(view, key))?.manifests ?? []) digests.add(child.digest);
  }
  return missing;
}

/** Lists everything that the versions in use of all apps refer to, and that the catalog does not have. */
export function danglingReferences(view: RepairView, nowMs: number): DanglingReference[] {
  const apps = view.listReadable(appRecords.prefix()).flatMap(({ value }) => (value.state === 'active' ? value : []));
  const records = mapReadable(apps, (app) =>
    missingRecords(view, app, versionsInUse(view, app, nowMs)).map(({ kind, name }) => ({
      stack: app.stack,
      app: app.name,
      kind,
      name,
    })),
  );
  const secrets = mapReadable(new Set(apps.map(({ stack }) => stack)), (stack) =>
    [...appsBySecret(view, stack)]
      .filter(([name]) => liveSecret(view, stack, name) === undefined)
      .flatMap(([name, users]) => users.map((app) => ({ stack, app, kind: 'secret', name }) as const)),
  );
  return [...new Map([...records, ...secrets].map((each) => [JSON.stringify(each), each])).values()];
}
