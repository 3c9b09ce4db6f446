import { isUpdateWindow, WINDOW_EXAMPLES } from '../../data/update-window.ts';
import { msg } from '../../messages/message.ts';
import {
  type DeclaredUpdates,
  HEALTHY_FOR_MS,
  MIN_AGE_MS,
  UPDATE_INTERVAL_MS,
} from '../../schemas/data/update-settings.ts';
import { formatDuration, parseDuration } from '../../units.ts';
import { MAIN } from '../../workloads/extra-containers.ts';
import { isTimeZone } from '../../workloads/schedule.ts';
import { compact } from './compact.ts';
import { type App, type Context, isJob } from './context.ts';
import { commandOf } from './deployment.ts';
import type { Field } from './field.ts';
import { appNameOf, sidecarNameOf } from './names.ts';

// Maps what opts in to image updates, and their settings.
//
// - Only the periodic values of `pull_policy` opt in. `x-shoal` has only settings, which also apply if a user opts in with a command.
// - A stack has one interval, which is the shortest of its services.

const PERIODS = new Map([
  ['daily', '1d'],
  ['weekly', '7d'],
]);

export const isPeriodic = (policy: string): boolean => PERIODS.has(policy) || policy.startsWith('every_');

/** Compose also has weeks, as in `every_1w2d`. */
function parsePeriod(policy: string): number | undefined {
  const period = PERIODS.get(policy) ?? policy.slice('every_'.length);
  return parseDuration(period.replace(/(\d+)w/, (_, weeks: string) => `${7 * Number(weeks)}d`));
}

/** Returns how often a service wants its tag looked up, if it opts in. */
function intervalOf(service: Field): number | undefined {
  const field = service.get('pull_policy');
  if (!isPeriodic(field.text() ?? '')) return undefined;
  if (service.get('build').isSet) return field.ignore(msg('updates.built-image'));
  const wantedMs = field.parse('daily, weekly, every_12h', parsePeriod);
  if (wantedMs === undefined) return undefined;
  const intervalMs = Math.min(Math.max(wantedMs, UPDATE_INTERVAL_MS.minimum), UPDATE_INTERVAL_MS.maximum);
  if (intervalMs !== wantedMs) field.warn(msg('updates.interval-limited'));
  return intervalMs;
}

function followedOf(app: App) {
  const services = [{ service: app.main, container: MAIN }].concat(
    app.sidecars.map((service) => ({ service, container: sidecarNameOf(service.key) })),
  );
  return services.flatMap(({ service, container }) => {
    const intervalMs = intervalOf(service);
    return intervalMs === undefined ? [] : { app: appNameOf(app.main.key), container, intervalMs, service, of: app };
  });
}

function checkOf(app: App) {
  const field = app.main.get('x-shoal', 'updateCheck');
  if (isJob(app) && field.isSet) return field.ignore(msg('mapping.job'));
  const command = commandOf(field);
  return command && { app: appNameOf(app.main.key), command };
}

function hasHealthCheck({ main }: App): boolean {
  const check = main.get('healthcheck');
  return check.get('test').isSet && check.get('test').texts()[0] !== 'NONE' && check.get('disable').flag() !== true;
}

function durationWithin(field: Field, { minimum, maximum }: Record<'minimum' | 'maximum', number>): number | undefined {
  const valueMs = field.durationMs();
  if (valueMs === undefined || (valueMs >= minimum && valueMs <= maximum)) return valueMs;
  return field.error(
    msg('updates.out-of-range', { minimum: formatDuration(minimum), maximum: formatDuration(maximum) }),
  );
}

/** Returns what the files say about image updates, or undefined if they say nothing. */
export function mapUpdates({ root }: Context, apps: readonly App[]): DeclaredUpdates | undefined {
  const field = root.get('x-shoal', 'updates');
  const followed = apps.flatMap(followedOf);
  const checks = apps.flatMap((app) => checkOf(app) ?? []);
  for (const { app, service, of } of followed) {
    const isChecked = isJob(of) || hasHealthCheck(of) || checks.some((check) => check.app === app);
    if (!isChecked) service.get('pull_policy').warn(msg('updates.unchecked', { names: [app] }));
    if (of.mode === 'cron') service.get('pull_policy').warn(msg('updates.cron-untried', { names: [app] }));
  }
  const updates = compact({
    containers: followed.map(({ app, container }) => ({ app, container })),
    intervalMs: followed.length === 0 ? undefined : Math.min(...followed.map(({ intervalMs }) => intervalMs)),
    minAgeMs: durationWithin(field.get('minAge'), MIN_AGE_MS),
    window: field.get('window').parse(WINDOW_EXAMPLES, (text) => (isUpdateWindow(text) ? text : undefined)),
    timeZone: field.get('timeZone').parse('Europe/Berlin', (text) => (isTimeZone(text) ? text : undefined)),
    healthyForMs: durationWithin(field.get('healthyFor'), HEALTHY_FOR_MS),
    checks,
    secrets: field.get('secrets').texts(),
    allowMissing: field.get('allowMissing').flag(),
  });
  return Object.keys(updates).length === 0 ? undefined : updates;
}
