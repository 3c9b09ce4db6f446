import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { AutoscalePolicy, AutoscaleSchedule } from '../../../../protocol/schemas/stacks/autoscale.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { DEFAULT_CPU_PERCENT, settingOf, targetsOf } from '../../../../protocol/stacks/autoscale-settings.ts';
import { checkSchedule, previousTick } from '../../../../protocol/workloads/schedule.ts';
import { type Refused, refuse, type Verdict } from '../../../foundation/catalog/core/verdict.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { modeOf } from './modes.ts';

/* The rules for an autoscaling policy that deploys and manual scaling must follow. The `autoscaling` module acts on the policy. */

/** Returns the schedule with the highest minimum among those whose period includes `nowMs`, if it raises the minimum. */
export function activeSchedule(
  { min = 1, schedules = [] }: AutoscalePolicy,
  nowMs: number,
): AutoscaleSchedule | undefined {
  return schedules
    .filter((schedule) => schedule.min > min)
    .sort((a, b) => b.min - a.min)
    .find(({ cron, durationMs, timeZone = 'UTC' }) => {
      const startMs = previousTick({ expression: cron, timeZone }, nowMs);
      return startMs !== undefined && nowMs < startMs + durationMs;
    });
}

const minAt = (policy: AutoscalePolicy, nowMs: number): number => activeSchedule(policy, nowMs)?.min ?? policy.min ?? 1;

/**
 * Refuses a policy that contradicts itself, the app's mode or the version.
 *
 * @param at the JSON pointer of the policy in the request
 */
export function refuseAutoscale(
  policy: AutoscalePolicy,
  { app, version }: { readonly app: App; readonly version: Version | undefined },
  at: string,
  nowMs: number,
): Refused | undefined {
  const mode = modeOf(app);
  if (mode !== 'replicated') {
    const detail = msg('autoscaling.wrong-mode', { app: `${app.stack}/${app.name}`, mode });
    return refuse('conflict', detail, at === '' ? [] : [{ pointer: at, detail }]);
  }
  const [problem] = problemsOf(policy, version, nowMs);
  if (problem === undefined) return undefined;
  const pointer = `${at}/${problem[0]}`;
  const detail = problem[1];
  return refuse('invalid-request', msg('common.labelled', { label: pointer, text: detail }), [{ pointer, detail }]);
}

function* problemsOf(
  policy: AutoscalePolicy,
  version: Version | undefined,
  nowMs: number,
): Generator<readonly [field: string, detail: Message]> {
  const { min = 1, max, cpuPercent, memoryPercent, schedules = [] } = policy;
  if (min > max) yield ['min', msg('autoscaling.min-above-max', { min, max })];
  if (cpuPercent !== undefined && policy.cpuMilli !== undefined) yield ['cpuMilli', msg('autoscaling.two-targets')];
  if (memoryPercent !== undefined && policy.memoryBytes !== undefined)
    yield ['memoryBytes', msg('autoscaling.two-targets')];
  if (version !== undefined) {
    const { cpuMilli: cpuLimit, memoryReservationBytes, sidecars = [] } = version.spec;
    // Usage cannot exceed a limit, so a target at or above it would never add a replica. Sidecars have their own limits.
    for (const { metric, target } of sidecars.length === 0 ? targetsOf(policy) : []) {
      const limit = { cpu: cpuLimit, memory: version.memoryLimitBytes, rps: undefined }[settingOf(metric)];
      if (limit && target >= (metric.endsWith('Percent') ? 100 : limit))
        yield [metric, msg('autoscaling.target-above-limit')];
    }
    // The default reservation says nothing about what the app needs.
    if (memoryPercent !== undefined && (version.memoryLimitBytes ?? memoryReservationBytes) === undefined)
      yield ['memoryPercent', msg('autoscaling.percent-needs-memory')];
  }
  for (const [index, { cron, timeZone = 'UTC', min }] of schedules.entries()) {
    const problem = checkSchedule({ expression: cron, timeZone }, nowMs);
    if (problem !== undefined)
      yield [`schedules/${index}/${problem.field === 'timeZone' ? 'timeZone' : 'cron'}`, problem.message];
    if (min > max) yield [`schedules/${index}/min`, msg('autoscaling.min-above-max', { min, max })];
  }
}

/** Refuses a manual replica count that the autoscaler would undo at once. 0 is allowed, and pauses autoscaling. */
export function refuseOutsideRange(
  app: App,
  { autoscale }: Deployment,
  replicas: number,
  nowMs: number,
): Refused | undefined {
  if (autoscale === undefined || replicas === 0) return undefined;
  const range = { min: minAt(autoscale, nowMs), max: autoscale.max };
  if (replicas >= range.min && replicas <= range.max) return undefined;
  const detail = msg('autoscaling.outside-range', { app: `${app.stack}/${app.name}`, ...range });
  return refuse('conflict', detail, [{ pointer: '/replicas', detail }]);
}

/**
 * Returns the replica count of a deploy under a policy. It is never lower than the current count, because the `replicas` of a
 * spec file would otherwise remove replicas under load with every release. 0 stays 0.
 */
export const replicasUnder = (policy: AutoscalePolicy, requested: number, current: number, nowMs: number): number =>
  requested === 0 ? 0 : Math.min(policy.max, Math.max(requested, current, minAt(policy, nowMs)));

/** Returns a policy as it is stored. */
export const withDefaultTarget = (policy: AutoscalePolicy): AutoscalePolicy =>
  targetsOf(policy).length + (policy.schedules?.length ?? 0) > 0
    ? policy
    : { ...policy, cpuPercent: DEFAULT_CPU_PERCENT };

/** Returns the app with the policy of one deployment replaced or removed. */
export function withAutoscale(app: App, cluster: string, policy: AutoscalePolicy | null): App {
  const field = policy && { autoscale: withDefaultTarget(policy) };
  const deployments = app.deployments.map((deployment) => {
    const { autoscale: _old, ...rest } = deployment;
    return deployment.cluster === cluster ? { ...rest, ...field } : deployment;
  });
  return { ...app, deployments };
}

/** Adds a change of the app's settings to an accepted deploy, which may otherwise write nothing. */
export function alsoChangeApp(verdict: Verdict, before: App, change: (app: App) => App): Verdict {
  if (!verdict.ok) return verdict;
  const key = verdict.primaryKey;
  const app = (verdict.writes.find((write) => write.key === key)?.value as App | undefined) ?? before;
  const value = change(app);
  if (canonicalJson(value) === canonicalJson(app)) return verdict;
  return { ...verdict, writes: [{ key, value }, ...verdict.writes.filter((write) => write.key !== key)] };
}
