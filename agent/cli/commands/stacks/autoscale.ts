import type { Command } from 'commander';
import type { AutoscalePolicy, Autoscaler } from '../../../../protocol/schemas/stacks/autoscale.ts';
import {
  type AutoscaleSetting,
  formatMetric,
  settingOf,
  targetsOf,
  writeAutoscale,
} from '../../../../protocol/stacks/autoscale-settings.ts';
import type { Api } from '../../client/api.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { repeatable } from '../../flags/option.ts';
import { type ClusterFlag, withClusterFlag } from '../../flags/rollout.ts';
import { parseAutoscale } from '../../parse/autoscale.ts';
import { parseApp, parseAppFilter } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { formatAge } from '../../view/format.ts';

type SetFlags = ClusterFlag &
  Partial<Record<Exclude<AutoscaleSetting, 'schedules'>, string>> & { readonly schedule?: readonly string[] };

const EVENTS_SHOWN = 5;

const EXAMPLES = `
Examples:
  # Keep the average CPU usage near 70%, with 2 to 10 replicas
  shoal app autoscale shop/web --min 2 --max 10 --cpu 70%

  # Aim for 100 requests per second per replica instead
  shoal app autoscale shop/web --rps 100 --cpu none

  # Run at least 5 replicas from 08:00 to 20:00 on weekdays
  shoal app autoscale shop/web --schedule '0 8 * * 1-5,duration=12h,min=5,timezone=Europe/Berlin'
`;

export const autoscaleCommands: CommandModule = {
  parent: 'app',
  add: addAutoscale,
  listings: [{ command: 'app autoscale ls', collections: ['autoscaler'] }],
};

function addAutoscale(parent: Command, handle: Handle): void {
  const autoscale = parent
    .command('autoscale')
    .description('Scale apps automatically, by load or on a schedule')
    .addHelpText('after', EXAMPLES);
  const set = autoscale
    .command('set', { isDefault: true })
    .description("Create or update an app's policy; omitted settings are unchanged (the word 'set' is optional)")
    .argument('<stack/app>')
    .option('--min <number>', 'Minimum number of replicas (default: 1)')
    .option('--max <number>', 'Maximum number of replicas; required for a new policy')
    .option(
      '--cpu <target>',
      "CPU per replica: 70% of the limit (or reservation, or one core), cores such as 0.5, or 'none'",
    )
    .option('--memory <target>', "Memory per replica: 80% of the limit or reservation, a size such as 200m, or 'none'")
    .option('--rps <target>', "Requests per second per replica through the app's HTTP routes, or 'none'")
    .addOption(
      repeatable(
        '--schedule <schedule>',
        "Raise the minimum for a period: CRON,duration=12h,min=5[,timezone=TIME_ZONE], or 'none'; replaces all schedules",
      ),
    )
    .option('--scale-up-window <duration>', 'Time that the load must stay high before scaling up (default: 0s)')
    .option('--scale-down-window <duration>', 'Time that the load must stay low before scaling down (default: 5m)')
    .addHelpText('after', EXAMPLES);
  handle(withClusterFlag(set), setPolicy);
  const list = autoscale.command('ls').description('List policies with their current metrics');
  handle(list.argument('[stack/app]', 'A stack or an app'), listPolicies);
  const remove = autoscale.command('rm').description('Stop autoscaling an app; it keeps its current replicas');
  handle(withClusterFlag(remove.argument('<stack/app>')), removePolicy);
}

const flagOf = (setting: AutoscaleSetting): string =>
  setting === 'schedules' ? '--schedule' : `--${setting.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;

/** Summarizes a policy as `2 to 10 replicas, cpu 70%`. */
function policyText(policy: AutoscalePolicy): string {
  const targets = targetsOf(policy).map(({ metric, target }) => `${settingOf(metric)} ${formatMetric(metric, target)}`);
  const schedules = (policy.schedules ?? []).map(({ cron, min }) => `min ${min} at '${cron}'`);
  return [`${policy.min ?? 1} to ${policy.max} replicas`, ...targets, ...schedules].join(', ');
}

/** Lists each metric as `cpu: CURRENT/TARGET`, as kubectl does. */
const targetsText = ({ policy, status }: Autoscaler): string =>
  targetsOf(policy)
    .map(({ metric, target }) => {
      const value = status?.metrics.find((each) => each.metric === metric)?.value;
      return `${settingOf(metric)}: ${value === undefined ? 'unknown' : formatMetric(metric, value)}/${formatMetric(metric, target)}`;
    })
    .join(', ');

async function setPolicy(session: Session, flags: SetFlags, args: readonly string[]): Promise<void> {
  const [text] = positionals(args);
  const { cluster, schedule, ...given } = flags;
  const name = parseApp(text);
  const api = await session.api();
  const { deployments } = await api.call('getApp', { params: name });
  const before = writeAutoscale(deployments.find((deployment) => deployment.cluster === cluster)?.autoscale);
  const changes = Object.entries(given).map(([setting, value]) => [setting, value === 'none' ? '' : value]);
  const schedules = schedule?.filter((entry) => entry !== 'none') ?? before.schedules;
  const body = parseAutoscale({ ...before, ...Object.fromEntries(changes), schedules }, flagOf);
  const autoscaler = await api.call('putAutoscaler', { params: { ...name, cluster }, body });
  session.done(`${text} autoscaled: ${policyText(autoscaler.policy)}`, autoscaler);
}

async function listPolicies(session: Session, _flags: object, [scope]: readonly string[]): Promise<void> {
  const query = parseAppFilter(scope);
  const nameOf = ({ stack, app }: Autoscaler) => `${stack}/${app}`;
  session.table(
    [
      { title: 'APP', cell: nameOf },
      { title: 'CLUSTER', cell: ({ cluster }) => cluster },
      { title: 'TARGETS', cell: targetsText },
      { title: 'MIN', cell: ({ policy }) => String(policy.min ?? 1), isNumber: true },
      { title: 'MAX', cell: ({ policy }) => String(policy.max), isNumber: true },
      { title: 'REPLICAS', cell: ({ replicas }) => String(replicas), isNumber: true },
      { title: 'STATE', cell: ({ status }) => status?.state ?? 'unknown' },
    ],
    await (await session.api()).list('listAutoscalers', { query }),
    nameOf,
    'no autoscaled apps; to add one: shoal app autoscale STACK/APP --max 10 --cpu 70%',
  );
}

/** Describes the autoscalers of an app and their latest decisions, as fields of `shoal app show`. */
export async function autoscaleFields(api: Api, autoscalers: readonly Autoscaler[]) {
  const [first] = autoscalers;
  if (first === undefined) return [];
  const query = { stack: first.stack, app: first.app, kind: 'autoscale.scaled', limit: EVENTS_SHOWN };
  const { items: events } = await api.call('listEvents', { query });
  const fields = autoscalers.flatMap((autoscaler) => {
    const { policy, cluster, status } = autoscaler;
    const { schedules, scaleUpWindow, scaleDownWindow } = writeAutoscale(policy);
    return [
      ['autoscale', `${policyText(policy)} in ${cluster}`],
      ['targets', targetsText(autoscaler) || undefined],
      ...schedules.map((schedule) => ['schedule', schedule] as const),
      ['scale-up window', scaleUpWindow || '0s'],
      ['scale-down window', scaleDownWindow || '5m'],
      ['autoscaler', status === undefined ? 'unknown' : `${status.state}: ${status.detail}`],
    ] as const;
  });
  return [
    ...fields,
    ...events.map(({ at, message }) => ['decision', `${formatAge(at, Date.now())} ago: ${message}`] as const),
  ];
}

async function removePolicy(session: Session, { cluster }: ClusterFlag, args: readonly string[]): Promise<void> {
  const [text] = positionals(args);
  await (await session.api()).call('deleteAutoscaler', { params: { ...parseApp(text), cluster } });
  session.done(`${text} is no longer autoscaled`);
}
