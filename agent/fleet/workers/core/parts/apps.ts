import type { WorkerAssignment } from '../../../../../protocol/schemas/foundation/worker.ts';
import type { Version } from '../../../../../protocol/schemas/workloads/version.ts';
import { ownerOf } from '../../../../foundation/access/core/access.ts';
import { ownerRecords, teamRecords } from '../../../../foundation/access/records.ts';
import { stackIdOf } from '../../../../foundation/catalog/core/stack-id.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { mayRunOn } from '../../../../foundation/hosts/core/worker-rules.ts';
import { grantRecords } from '../../../../tenancy/teams/records.ts';
import { readChunks } from '../../../../workloads/apps/core/file-chunks.ts';
import { readStack, withoutDeploys } from '../../../../workloads/apps/core/stacks.ts';
import { appRecords, quotaRecords, stackRecords, versionRecords } from '../../../../workloads/apps/records.ts';
import { secretPurposeOf, secretVersionRecords } from '../../../../workloads/secrets/records.ts';
import { recordsAt, type ViewPart, type ViewRecord } from '../view-part.ts';

/** Gives a worker the apps of its replicas, with the files and the current secrets that their versions name. */
export const appsPart: ViewPart = {
  records: ({ catalog, assignments, versions }) => [
    ...assignments.flatMap(({ stack, app, appUid, cluster }) => {
      const team = ownerOf(catalog, 'stack', stack);
      const isSameApp = catalog.get(appRecords.key(stack, app))?.uid === appUid;
      const record = readStack(catalog, stack);
      return [
        ...(record ? [{ key: stackRecords.key(stack), value: withoutDeploys(record) }] : []),
        ...recordsAt(catalog, [
          ownerRecords.key('stack', stack),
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

/** Checks that a replica was not told to go, and that its deployment still asks for its worker. */
function isWanted(catalog: CatalogView, { hostId, stack, app, appUid, cluster, endsAt }: WorkerAssignment): boolean {
  const stored = catalog.get(appRecords.key(stack, app));
  const deployment = stored?.deployments.find((each) => each.cluster === cluster);
  if (endsAt !== undefined || stored?.uid !== appUid || deployment === undefined) return false;
  return [deployment.version, deployment.rollout?.from.version ?? deployment.version].some((number) => {
    const allowWorkers = catalog.get(versionRecords.key(stack, app, number))?.spec.allowWorkers;
    return mayRunOn(catalog, hostId, { stack, cluster, allowWorkers });
  });
}

/**
 * Returns the time after which a worker gets no new values of a version's secrets, if there is one. A worker can keep an assignment
 * by staying away, and users change their secrets because an app has left it.
 */
function secretsEndOf(catalog: CatalogView, all: readonly WorkerAssignment[], { stack, app, number }: Version) {
  const own = all.filter((each) => each.stack === stack && each.app === app && each.version === number);
  if (own.some((each) => isWanted(catalog, each))) return undefined;
  return own
    .map(({ awardedAt }) => awardedAt)
    .sort()
    .at(-1);
}

const secretsOf = (catalog: CatalogView, version: Version, endAt: string | undefined): ViewRecord[] =>
  containersOf(version)
    .flatMap(({ secrets = [] }) => secrets)
    .flatMap(
      ({ name }) =>
        catalog
          .list(secretVersionRecords.prefix(version.stack, name))
          .findLast(({ value }) => endAt === undefined || value.createdAt <= endAt) ?? [],
    )
    .map(({ key, value }) => ({
      key,
      value,
      seal: (reencrypt) => ({
        ...value,
        encrypted: reencrypt(value.encrypted, secretPurposeOf(stackIdOf(catalog, value.stack), value.name)),
      }),
    }));
