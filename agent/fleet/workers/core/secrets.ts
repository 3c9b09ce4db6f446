import type { WorkerAssignment } from '../../../../protocol/schemas/foundation/worker.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { mayRunOn } from '../../../foundation/hosts/core/worker-rules.ts';
import { appRecords, versionRecords } from '../../../workloads/apps/records.ts';
import { secretPurposeOf, secretVersionRecords } from '../../../workloads/secrets/records.ts';
import type { ViewRecord } from './view-part.ts';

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
export function secretsEndOf(catalog: CatalogView, all: readonly WorkerAssignment[], { stack, app, number }: Version) {
  const own = all.filter((each) => each.stack === stack && each.app === app && each.version === number);
  if (own.some((each) => isWanted(catalog, each))) return undefined;
  return own
    .map(({ awardedAt }) => awardedAt)
    .sort()
    .at(-1);
}

/** Returns the current value of a secret, or the one that it had at `endAt`. The list is empty if there is none. */
export function secretAt(catalog: CatalogView, stack: string, name: string, endAt: string | undefined): ViewRecord[] {
  const found = catalog
    .list(secretVersionRecords.prefix(stack, name))
    .findLast(({ value }) => endAt === undefined || value.createdAt <= endAt);
  if (found === undefined) return [];
  const { key, value } = found;
  const seal: ViewRecord['seal'] = (reencrypt) => ({
    ...value,
    encrypted: reencrypt(value.encrypted, secretPurposeOf(stackIdOf(catalog, stack), name)),
  });
  return [{ key, value, seal }];
}
