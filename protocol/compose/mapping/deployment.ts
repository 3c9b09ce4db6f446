import { alertSettings, alertValuesOf, readAlertSetting } from '../../health/alert-settings.ts';
import { parseMetricsEndpoint } from '../../inspection/metrics-endpoint.ts';
import { limits } from '../../limits.ts';
import { msg } from '../../messages/message.ts';
import type { Constraint } from '../../schemas/foundation/common.ts';
import type { AlertThresholds } from '../../schemas/health/alert.ts';
import type { Canary, CanaryTraffic, RolloutPolicy } from '../../schemas/workloads/rollout.ts';
import type { Affinity, HealthSpec } from '../../schemas/workloads/version.ts';
import { autoscaleExamples, readAutoscale } from '../../stacks/autoscale-settings.ts';
import { parseSleepAfter } from '../../stacks/sleep.ts';
import { parseAffinity } from '../../workloads/parse-affinity.ts';
import { compact } from './compact.ts';
import { type App, containersOf, isJob } from './context.ts';
import type { Field } from './field.ts';
import { appNameOf } from './names.ts';

const HOST_LABELS = new Map([
  ['node.hostname', 'host'],
  ['node.platform.os', 'os'],
  ['node.platform.arch', 'arch'],
]);
const DEFAULT_HEALTHY_DEADLINE_MS = 300_000;
const DAY_MS = 86_400_000;

const archOf = (name: string): string => name.replace('x86_64', 'amd64').replace('aarch64', 'arm64');

function hostLabelOf(field: Field, attribute: string): string | undefined {
  if (attribute === 'node.role') return field.ignore(msg('mapping.why-roles'));
  const label = HOST_LABELS.get(attribute.toLowerCase()) ?? /^(?:node|engine)\.labels\.(.+)$/i.exec(attribute)?.[1];
  return label ?? field.error(msg('mapping.expected', { example: [...HOST_LABELS.keys(), 'node.labels.NAME'] }));
}

function constraintOf(field: Field): Constraint | undefined {
  const [, attribute, op, value = ''] =
    field.parse('node.labels.disk == ssd', (text) => /^([^\s=!]+)\s*([=!]=)\s*(.*)$/.exec(text.trim()) ?? undefined) ??
    [];
  const label = attribute && hostLabelOf(field, attribute);
  return label
    ? { label, op: op === '==' ? '==' : '!=', values: [label === 'arch' ? archOf(value) : value] }
    : undefined;
}

function affinityOf(field: Field): Affinity | undefined {
  const rule = field.parse('near=db', parseAffinity);
  return rule && (rule.app.includes('/') ? rule : { ...rule, app: appNameOf(rule.app) });
}

/** Maps `deploy.placement`, `platform` and `x-shoal.affinity` to fields of a spec. */
export function mapPlacement(app: App) {
  const placement = app.main.get('deploy', 'placement');
  const platforms = containersOf(app).flatMap((service): Constraint[] => {
    const arch = service.get('platform').parse('linux/amd64', (text) => /^(?:linux\/?|(?=\w+$))(\w*)/.exec(text)?.[1]);
    return arch ? [{ label: 'arch', op: '==', values: [archOf(arch)] }] : [];
  });
  const spread = placement
    .get('preferences')
    .items()
    .flatMap((item) => hostLabelOf(item, item.get('spread').text() ?? '') ?? []);
  return compact({
    constraints: [
      ...placement
        .get('constraints')
        .items()
        .flatMap((item) => constraintOf(item) ?? []),
      ...platforms,
    ],
    affinity: app.main
      .get('x-shoal', 'affinity')
      .items()
      .flatMap((item) => affinityOf(item) ?? []),
    spread: [...new Set(spread)].map((label) => ({ label })),
    maxPerHost: placement.get('max_replicas_per_node').number() || undefined,
  });
}

/** Maps `deploy.update_config`. A slow health check gets as long to pass as Docker would give it. */
function mapRollout(app: App, isExclusive: boolean, health: HealthSpec = {}): RolloutPolicy | undefined {
  const update = app.main.get('deploy', 'update_config');
  if (isJob(app)) return update.isSet ? update.ignore(msg('mapping.job')) : undefined;
  const parallelism = update.get('parallelism').number();
  const batch = parallelism === 0 ? limits.replicas : (parallelism ?? (update.isSet ? 1 : undefined));
  const action = update.get('failure_action').choice('rollback', 'pause', 'continue');
  const { startPeriodMs = 0, intervalMs = 0, timeoutMs = 0, retries = 0 } = health;
  const deadlineMs = Math.min(startPeriodMs + retries * (intervalMs + timeoutMs), DAY_MS);
  const order = update.get('order').choice('start-first', 'stop-first');
  // Two database containers on one host directory would corrupt it, and an old proxy would get the new one's ACME challenges.
  const isStopFirst = order === undefined ? isExclusive : order === 'stop-first';
  return compact({
    batch,
    ...(isStopFirst && { maxSurge: 0, maxUnavailable: batch ?? 1 }),
    minHealthyMs: Math.max(update.get('delay').durationMs() ?? 0, update.get('monitor').durationMs() ?? 0) || undefined,
    healthyDeadlineMs: deadlineMs > DEFAULT_HEALTHY_DEADLINE_MS ? deadlineMs : undefined,
    onFailure: action === 'continue' ? update.get('failure_action').refuse(msg('mapping.why-failure')) : action,
  });
}

/** Reads a mapping whose values must be scalars, as the parsers of spec files expect. */
const settingsOf = (field: Field) =>
  Object.fromEntries(
    field.entries().map((entry) => [entry.key, typeof entry.value === 'object' ? entry.text() : entry.value]),
  );

function mapAutoscale(field: Field) {
  if (!field.isSet) return undefined;
  const valueOfSetting = (entry: Field) => {
    if (entry.key === 'schedules')
      return entry.items().map((item) => (item.isMapping ? settingsOf(item) : item.text()));
    return typeof entry.value === 'object' ? entry.text() : entry.value;
  };
  const { policy, invalid } = readAutoscale(
    Object.fromEntries(field.entries().map((entry) => [entry.key, valueOfSetting(entry)])),
  );
  for (const setting of field.get('max').isSet ? invalid : (['max'] as const))
    field.get(setting).error(msg('mapping.expected', { example: autoscaleExamples[setting] }));
  return policy;
}

function mapAlerts(field: Field): AlertThresholds | undefined {
  if (!field.isSet) return undefined;
  if (!field.isMapping) return field.error(msg('mapping.expected', { example: '{ errorPercent: 10, crashes: off }' }));
  const settings = field.entries().map((entry) => {
    const name = alertSettings.find((each) => each === entry.key);
    const setting = name && readAlertSetting(name, String(entry.value));
    const example = name === undefined ? alertSettings.join(', ') : alertValuesOf(name);
    return setting ?? entry.error(msg('mapping.expected', { example }));
  });
  return settings.length === 0 ? undefined : Object.assign({}, ...settings);
}

const mapSleepAfter = (field: Field): number | undefined =>
  field.value === false ? 0 : field.parse('10s, 15m, 168h or off', parseSleepAfter);

/** As in `healthcheck.test`, a string is a shell command. An empty one turns the command off, for example through a variable. */
export function commandOf(field: Field): string[] | undefined {
  const words = field.texts();
  if (words.join('').trim() === '') return undefined;
  return Array.isArray(field.value) ? words : ['/bin/sh', '-c', ...words];
}

function mapReleaseCommand(extension: Field) {
  const field = extension.get('releaseCommand');
  const timeout = extension.get('releaseCommandTimeout');
  const backup = extension.get('releaseCommandBackup');
  for (const setting of [timeout, backup])
    if (setting.isSet && !field.isSet) setting.ignore(msg('release-commands.timeout-alone'));
  const command = commandOf(field);
  if (command === undefined) return undefined;
  return {
    command,
    ...compact({ timeoutMs: timeout.durationMs(), backup: backup.flag() }),
    at: field.at,
  };
}

/** Maps the settings that are not part of a version. The document's schema checks `canary` and `traffic`. */
export function mapDeployment(app: App, health: HealthSpec | undefined, isExclusive: boolean) {
  const extension = app.main.get('x-shoal');
  const canary = extension.get('canary');
  return compact({
    mode: app.mode,
    pull: containersOf(app).some((service) => service.get('pull_policy').value === 'always') || undefined,
    replicas: app.mode === 'replicated' ? app.replicas : undefined,
    rollout: mapRollout(app, isExclusive, health),
    cluster: extension.get('cluster').text(),
    canary: canary.isMapping ? (canary.mapping() as Canary) : compact({ count: canary.number() }),
    traffic: extension.get('traffic').mapping() as CanaryTraffic | undefined,
    autoscale: mapAutoscale(extension.get('autoscale')),
    alerts: mapAlerts(extension.get('alerts')),
    metrics: extension.get('metrics').parse('9090/metrics', parseMetricsEndpoint),
    sleepAfterMs: mapSleepAfter(extension.get('sleepAfter')),
    releaseCommand: mapReleaseCommand(extension),
    schedule: extension.get('schedule').text(),
    timeZone: extension.get('timeZone').text(),
  });
}
