import { limits } from '../../limits.ts';
import { msg } from '../../messages/message.ts';
import type { StackApp } from '../../schemas/stacks/stack-document.ts';
import type { AppMode } from '../../schemas/workloads/app.ts';
import { containerOptions, optionsWhere } from '../../workloads/container-options.ts';
import { compact, isEmpty, uniqueBy } from './compact.ts';
import { type App, type Context, containersOf, isJob } from './context.ts';
import type { Field } from './field.ts';
import { appNameOf } from './names.ts';

const COMPLETED = 'service_completed_successfully';
const conditions = { service_started: 'started', service_healthy: 'healthy', [COMPLETED]: 'completed' } as const;
/** The keys that apply to a whole replica. */
const MAIN_KEYS = [
  'ports',
  'networks',
  ...optionsWhere(({ isPerReplica }) => isPerReplica).map((name) => containerOptions[name].compose),
  'x-shoal',
];

/** Groups the services into apps, and decides their modes. */
export function groupApps(context: Context): App[] {
  const byOwner = Map.groupBy(context.services, (service) => networkOwnerOf(context, service));
  return [...byOwner].map(([main, members]) => {
    const sidecars = members.filter((member) => member !== main);
    const app = { main, sidecars, mode: modeOf(context, main), replicas: replicasOf(main).number() ?? 1 };
    if (isDisabled(app)) replicasOf(main).warn(msg('mapping.job-disabled'));
    else if (isJob(app) && app.replicas !== 1) replicasOf(main).refuse(msg('mapping.why-job-replicas'));
    if (app.mode === 'global' && replicasOf(main).isSet) replicasOf(main).ignore(msg('mapping.why-global'));
    for (const sidecar of sidecars) checkSidecar(context, sidecar, main.key);
    return app;
  });
}

/** A job has no replica count, so one that is scaled to 0 is left out like a service of an inactive profile. */
export const isDisabled = (app: App): boolean => isJob(app) && app.replicas === 0;

const replicasOf = (service: Field): Field => service.get('deploy', 'replicas').or(service.get('scale'));

function networkOwnerOf({ services }: Context, service: Field): Field {
  let owner: Field | undefined = service;
  for (let step = 0; owner !== undefined && step <= limits.sidecars; step++) {
    const mode: string = owner.get('network_mode').text() ?? '';
    if (!/^(service|container):/.test(mode)) return owner;
    owner = services.find(
      (each) => mode === `service:${each.key}` || mode === `container:${each.get('container_name').text() ?? each.key}`,
    );
  }
  service.get('network_mode').refuse(msg('mapping.why-network-owner'));
  return service;
}

function checkSidecar(context: Context, sidecar: Field, service: string): void {
  const reason = msg('mapping.why-sidecar', { service });
  sidecar.get('network_mode').note(reason);
  const deploy = ['placement', 'update_config'].map((key) => sidecar.get('deploy', key));
  for (const field of [...MAIN_KEYS.map((key) => sidecar.get(key)), ...deploy])
    if (!isEmpty(field.value)) field.refuse(reason);
  if (modeOf(context, sidecar) !== 'replicated' || (replicasOf(sidecar).number() ?? 1) !== 1) sidecar.refuse(reason);
  const { field: restart, isOnFailure, attempts } = restartOf(sidecar);
  if (isOnFailure || attempts > 0) restart.ignore(reason);
  if (sidecar.get('healthcheck').isSet) sidecar.get('healthcheck').ignore(reason);
}

/** Reads `deploy.restart_policy`, or else `restart`. */
function restartOf(service: Field) {
  const policy = service.get('deploy', 'restart_policy');
  const field = policy.get('condition').or(service.get('restart'));
  const pattern = /^(no|none|false|always|any|unless-stopped|on-failure)(?::(\d+))?$/;
  const [, condition = 'always', count = 0] =
    field.parse('"no", always, on-failure, unless-stopped', (text) => pattern.exec(text) ?? undefined) ?? [];
  return {
    field: field.or(policy),
    isNever: ['no', 'none', 'false'].includes(condition),
    isOnFailure: condition === 'on-failure',
    attempts: policy.get('max_attempts').number() ?? Number(count),
  };
}

function modeOf({ services }: Context, service: Field): AppMode {
  const field = service.get('deploy', 'mode');
  const mode = field.choice('replicated', 'global', 'replicated-job', 'global-job') ?? 'replicated';
  const isScheduled = service.get('x-shoal', 'schedule').isSet;
  const isAwaited = services.some((other) => other.get('depends_on', service.key, 'condition').value === COMPLETED);
  if (!(isScheduled || isAwaited || mode.endsWith('-job') || restartOf(service).isNever))
    return mode === 'global' ? 'global' : 'replicated';
  if (mode.startsWith('global')) field.refuse(msg('mapping.why-job-replicas'));
  if (isScheduled) return 'cron';
  service.note(msg('mapping.job'));
  return 'job';
}

/**
 * Maps the restart policy of a service that is not a job. Without a policy, one that does not look like a server may finish.
 *
 * @param isServer whether it has ports, routes or a health check
 */
export function mapRestartRules(app: App, isServer: boolean): StackApp['spec']['restartRules'] {
  const { field, isOnFailure, attempts } = restartOf(app.main);
  const delay = app.main.get('deploy', 'restart_policy', 'delay');
  const window = app.main.get('deploy', 'restart_policy', 'window');
  const unhealthy = app.main.get('x-shoal', 'restartUnhealthy');
  if (isJob(app)) {
    for (const each of [delay, window, unhealthy]) if (each.isSet) each.ignore(msg('mapping.job'));
    return undefined;
  }
  return compact({
    onlyOnFailure: isOnFailure || !(field.isSet || isServer || app.sidecars.length > 0) || undefined,
    maxAttempts: attempts || undefined,
    delayMs: delay.durationMs() || undefined,
    windowMs: window.durationMs() || undefined,
    whenUnhealthy: unhealthy.flag() || undefined,
  });
}

/** Returns how often a job is tried again. */
export function mapRetries(app: App): number | undefined {
  const { field, isNever, attempts } = restartOf(app.main);
  if (!isJob(app) || isNever || !field.isSet) return undefined;
  const max = limits.attemptsPerRun - 1;
  if (attempts > max) field.warn(msg('mapping.reduced', { max }));
  return Math.min(attempts || 3, max);
}

/** Returns what an app and its sidecars wait for. */
export function mapDependencies(apps: readonly App[], app: App): StackApp['dependsOn'] {
  const entries = containersOf(app).flatMap((service) => service.get('depends_on').entries());
  const dependencies = entries.flatMap((entry) => {
    const target = apps.find((each) => containersOf(each).some(({ key }) => key === entry.key));
    const condition =
      conditions[entry.get('condition').choice('service_started', 'service_healthy', COMPLETED) ?? 'service_started'];
    if (target === undefined) {
      const message = msg('mapping.undefined', { name: entry.key, section: 'services' });
      return (entry.get('required').flag() === false ? entry.warn(message) : entry.error(message)) ?? [];
    }
    if (isDisabled(target)) return [];
    const reason = msg('mapping.why-sidecar', { service: target.main.key });
    if (target === app && app.sidecars.length > 0) {
      if (condition !== 'started') entry.warn(msg('mapping.sidecar-order'));
      return [];
    }
    if (condition !== 'started' && target.main.key !== entry.key) entry.refuse(reason);
    if ((condition === 'healthy' && isJob(target)) || (condition === 'completed' && target.mode === 'cron'))
      entry.refuse(msg('mapping.why-job-condition', { service: entry.key }));
    const restart = entry.get('restart').flag() === true && { restart: true };
    return { app: appNameOf(target.main.key), condition, ...restart, at: entry.at };
  });
  return uniqueBy(dependencies, ({ app, condition }) => `${app} ${condition}`);
}
