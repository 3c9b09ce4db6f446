import { isJob } from '../../../../protocol/run-state.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { CatalogView, Refused } from '../../../foundation/catalog/core/verdict.ts';
import { earlierVersion } from '../../../workloads/apps/core/rollouts.ts';
import { appRecords, stackRecords, versionRecords } from '../../../workloads/apps/records.ts';
import { excessesOf } from './ceilings.ts';
import { refuseUngranted } from './grants.ts';

export interface AppTarget {
  readonly team: string;
  readonly stack: string;
  readonly app: string;
  readonly cluster?: string | undefined;
  /** The memory limit of a stored version. It replaces the stack's default, which may have changed since. */
  readonly defaultMemoryBytes?: number;
}

/** Refuses options above the ceilings. A deployment keeps those that it has, until a mesh admin stops it for them. */
export function refuseExcesses(view: CatalogView, spec: VersionSpec, target: AppTarget): Refused | undefined {
  const excesses = excessesOf(
    spec,
    target.defaultMemoryBytes ?? view.get(stackRecords.key(target.stack))?.defaultMemoryBytes,
  );
  if (excesses.length === 0) return undefined;
  const kept = deployedSettings(view, target);
  const fieldErrors = excesses.flatMap(({ setting, ...error }) => (kept.includes(setting) ? [] : error));
  const pointers = fieldErrors.map(({ pointer }) => pointer);
  const refused = refuseUngranted(view, target, 'kernel-tuning', pointers);
  return refused && { ...refused, fieldErrors };
}

/** Includes the version to which a rollback would return. */
function deployedSettings(view: CatalogView, { stack, app, cluster }: AppTarget): string[] {
  const record = view.get(appRecords.key(stack, app));
  if (record === undefined || record.revokedGrants?.includes('kernel-tuning')) return [];
  // A job's deployment outlives its runs, so a job that is idle during a revocation would keep its values for ever.
  if (isJob(record)) return [];
  return record.deployments
    .filter((deployment) => deployment.cluster === (cluster ?? deployment.cluster))
    .flatMap((deployment) => [deployment.version, earlierVersion(deployment) ?? deployment.version])
    .flatMap((number) => view.get(versionRecords.key(stack, app, number)) ?? [])
    .flatMap(({ spec, memoryLimitBytes }) => excessesOf(spec, memoryLimitBytes).map(({ setting }) => setting));
}
