import type { Deployment } from '../../../../../protocol/schemas/workloads/app.ts';

/**
 * Remembers the health deadline that a request gave for a version, because later replacements of its containers need as long to
 * start. Only the deadlines of versions that may run again are kept.
 */
export function withHealthyDeadline(
  current: Deployment | undefined,
  version: number,
  deadlineMs: number | undefined,
): Pick<Deployment, 'healthyDeadlinesMs'> {
  if (deadlineMs === undefined) return {};
  const wanted = [current?.version, current?.rollout?.from.version, ...(current?.reached ?? [])];
  const kept = Object.entries(current?.healthyDeadlinesMs ?? {}).filter(([key]) => wanted.includes(Number(key)));
  return { healthyDeadlinesMs: { ...Object.fromEntries(kept), [version]: deadlineMs } };
}

export const withoutHealthyDeadlines = ({ healthyDeadlinesMs: _old, ...deployment }: Deployment): Deployment =>
  deployment;
