import type { Version } from '../../../../protocol/schemas/version.ts';
import { ownerOf } from '../../../access/core/access.ts';
import { ownerRecords, teamRecords } from '../../../access/records.ts';
import { readChunks } from '../../../apps/core/file-chunks.ts';
import { appRecords, groupRecords, quotaRecords, versionRecords } from '../../../apps/records.ts';
import type { CatalogView } from '../../../catalog/core/verdict.ts';
import { secretPurposeOf, secretVersionRecords } from '../../../secrets/records.ts';
import { grantRecords } from '../../../teams/records.ts';
import { recordsAt, type ViewPart, type ViewRecord } from '../view-part.ts';

/** Gives a worker the apps of its replicas, with the files and the current secrets that their versions name. */
export const appsPart: ViewPart = {
  records: ({ catalog, assignments, versions }) => [
    ...assignments.flatMap(({ group, app, appUid, cluster }) => {
      const team = ownerOf(catalog, 'group', group);
      const isSameApp = catalog.get(appRecords.key(group, app))?.uid === appUid;
      return recordsAt(catalog, [
        groupRecords.key(group),
        ownerRecords.key('group', group),
        ...(isSameApp ? [appRecords.key(group, app)] : []),
        ...(team === undefined ? [] : [teamRecords.key(team), grantRecords.key(team, cluster), quotaRecords.key(team)]),
      ]);
    }),
    ...versions.flatMap((version) => [
      { key: versionRecords.key(version.group, version.app, version.number), value: version },
      ...filesOf(catalog, version),
      ...secretsOf(catalog, version),
    ]),
  ],
};

const containersOf = ({ spec }: Version) => [spec, ...(spec.initContainers ?? []), ...(spec.sidecars ?? [])];

const filesOf = (catalog: CatalogView, version: Version): ViewRecord[] =>
  containersOf(version)
    .flatMap(({ files = [] }) => files)
    .flatMap(({ sha256 }) => readChunks({ ...version, sha256 }, (key) => catalog.get(key)) ?? []);

const secretsOf = (catalog: CatalogView, version: Version): ViewRecord[] =>
  containersOf(version)
    .flatMap(({ secrets = [] }) => secrets)
    .flatMap(({ name }) => catalog.list(secretVersionRecords.prefix(version.group, name)).slice(-1))
    .map(({ key, value }) => ({
      key,
      value,
      seal: (reencrypt) => ({
        ...value,
        encrypted: reencrypt(value.encrypted, secretPurposeOf(value.group, value.name)),
      }),
    }));
