import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { ResolvedSpec, Version } from '../../../../protocol/schemas/workloads/version.ts';

/** Returns the spec that hosts run for a version, with its memory defaults and its image digest filled in. */
export const resolvedSpec = ({
  spec,
  memoryBytes,
  memoryLimitBytes = spec.memoryBytes,
  resolvedImage,
  extraImages,
}: Pick<Version, 'spec' | 'memoryBytes' | 'memoryLimitBytes' | 'resolvedImage' | 'extraImages'>): ResolvedSpec => ({
  ...spec,
  ...(memoryLimitBytes === undefined ? {} : { memoryBytes: memoryLimitBytes }),
  ...(memoryBytes === memoryLimitBytes ? {} : { memoryReservationBytes: memoryBytes }),
  ...(resolvedImage === undefined ? {} : { resolvedImage }),
  ...(extraImages === undefined ? {} : { extraImages }),
});

/** Returns the health deadline of a version's containers, if a deploy or the app's policy has set one. */
export function healthyDeadlineOf(
  app: Pick<App, 'rollout'>,
  deployment: Pick<Deployment, 'healthyDeadlinesMs'>,
  version: number,
): Pick<ResolvedSpec, 'healthyDeadlineMs'> {
  const healthyDeadlineMs = deployment.healthyDeadlinesMs?.[version] ?? app.rollout?.healthyDeadlineMs;
  return healthyDeadlineMs === undefined ? {} : { healthyDeadlineMs };
}
