import type { Version } from '../../../../../protocol/schemas/workloads/version.ts';
import { ownerOf } from '../../../../foundation/access/core/access.ts';
import { ownerRecords, teamRecords } from '../../../../foundation/access/records.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { grantRecords } from '../../../../tenancy/teams/records.ts';
import { readChunks } from '../../../../workloads/apps/core/file-chunks.ts';
import { readStack, withoutDeploys } from '../../../../workloads/apps/core/stacks.ts';
import { appRecords, quotaRecords, stackRecords, versionRecords } from '../../../../workloads/apps/records.ts';
import { secretAt, secretsEndOf } from '../secrets.ts';
import { recordsAt, type ViewPart, type ViewRecord } from '../view-part.ts';

/** Gives a worker the apps of its replicas, with the files and the current secrets that their versions name. */
export const appsPart: ViewPart = {
  records: ({ catalog, assignments, versions }) => [
    ...assignments.flatMap(({ stack, app, appUid, cluster }) => {
      const team = ownerOf(catalog, 'stack', stack);
      const isSameApp = catalog.get(appRecords.key(stack, app))?.uid === appUid;
      const record = readStack(catalog, stack);
      const value = record && { ...withoutDeploys(record), ...(record.stop && { stop: record.stop }) };
      return [
        ...(value ? [{ key: stackRecords.key(stack), value }] : []),
        ...recordsAt(catalog, [
          ownerRecords.key('stack', stack),
          ...(record?.preview ? [ownerRecords.key('stack', record.preview.parent)] : []),
          ...(isSameApp ? [appRecords.key(stack, app)] : []),
          ...(team === undefined
            ? []
            : [teamRecords.key(team), grantRecords.key(team, cluster), quotaRecords.key(team)]),
        ]),
      ];
    }),
    ...versions.flatMap((version) => [
      { key: versionRecords.key(version.stack, version.app, version.number), value: version },
      ...filesOf(catalog, version),
      ...secretsOf(catalog, version, secretsEndOf(catalog, assignments, version)),
    ]),
  ],
};

const containersOf = ({ spec }: Version) => [spec, ...(spec.initContainers ?? []), ...(spec.sidecars ?? [])];

const filesOf = (catalog: CatalogView, version: Version): ViewRecord[] =>
  containersOf(version)
    .flatMap(({ files = [] }) => files)
    .flatMap(({ sha256 }) => readChunks({ ...version, sha256 }, (key) => catalog.get(key)) ?? []);

const secretsOf = (catalog: CatalogView, version: Version, endAt: string | undefined): ViewRecord[] =>
  containersOf(version)
    .flatMap(({ secrets = [] }) => secrets)
    .flatMap(({ name }) => secretAt(catalog, version.stack, name, endAt));
