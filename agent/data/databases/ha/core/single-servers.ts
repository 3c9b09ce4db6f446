import type { DatabaseRecord } from '../../../../../protocol/schemas/data/database.ts';
import type { Version } from '../../../../../protocol/schemas/workloads/version.ts';
import { overlay } from '../../../../foundation/catalog/core/overlay.ts';
import { keysUnder } from '../../../../foundation/catalog/core/values-under.ts';
import type { CatalogView, Write } from '../../../../foundation/catalog/core/verdict.ts';
import { hashHex } from '../../../../foundation/lib/core/hash.ts';
import { haSecretOf, haVolumesOf, listDatabases } from '../../../../storage/volumes/core/database-owners.ts';
import { volumeRecords } from '../../../../storage/volumes/records.ts';
import { readApp } from '../../../../workloads/apps/core/apps.ts';
import { specHashOf } from '../../../../workloads/apps/core/versions.ts';
import { appRecords, versionRecords } from '../../../../workloads/apps/records.ts';
import { secretRecords, secretVersionRecords } from '../../../../workloads/secrets/records.ts';
import { deployedVersionOf, describeDatabase } from '../../core/databases.ts';
import { asSingleServer } from './specs.ts';

/** Lists the highly available databases of all stacks. */
export const haDatabasesOf = (view: CatalogView): DatabaseRecord[] =>
  listDatabases(view).filter(({ ha }) => ha !== undefined);

/** Returns the changes with which a copy of the catalog describes a database as a single server. They are not for the live catalog. */
export function singleServerWrites(
  view: CatalogView,
  { ha, ...record }: DatabaseRecord,
  hash: (text: string) => string,
): Write[] {
  const { stack, name } = record;
  const dropped = [
    ...haVolumesOf(view, record).map((volume) => volumeRecords.key(stack, volume)),
    secretRecords.key(stack, haSecretOf(name)),
    ...keysUnder(view, secretVersionRecords.prefix(stack, haSecretOf(name))),
  ];
  const writes = [...describeDatabase(view, record), ...dropped.map((key) => ({ key, value: undefined }))];
  const deployed = deployedVersionOf(view, record);
  if (deployed === undefined) return writes;
  const { resolvedImage: _image, platforms: _platforms, ...unpinned } = deployed.version;
  const { rollout: _rollout, ...deployment } = deployed.deployment;
  // It only removes files, so the others keep their stored form.
  const version = { ...unpinned, ...ha?.base, spec: asSingleServer(unpinned.spec, record) as Version['spec'] };
  const deployments = [{ ...deployment, replicas: Math.min(1, deployment.replicas) }];
  return [
    ...writes,
    {
      key: versionRecords.key(stack, name, version.number),
      value: { ...version, specHash: specHashOf(version, hash) },
    },
    { key: appRecords.key(stack, name), value: { ...readApp(view, stack, name), deployments } },
  ];
}

/** Shows every database as a single server of its base image. Whatever copies or restores a database reads this view. */
export function withSingleServers(view: CatalogView): CatalogView {
  const writes = haDatabasesOf(view).flatMap((record) => singleServerWrites(view, record, hashHex));
  return writes.length === 0 ? view : overlay(view, writes);
}
