import type { Command } from 'commander';
import { Option } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { alertSettings, alertValuesOf, readAlertSetting } from '../../../../protocol/health/alert-settings.ts';
import { formatMetricsEndpoint, parseMetricsEndpoint } from '../../../../protocol/inspection/metrics-endpoint.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { AlertThresholds } from '../../../../protocol/schemas/health/alert.ts';
import type { App, AppItem, HostLossPolicy } from '../../../../protocol/schemas/workloads/app.ts';
import { mainUrl, namedFirst } from '../../../../protocol/stacks/main-url.ts';
import { isAsleep } from '../../../../protocol/stacks/sleep.ts';
import { writeDuration } from '../../../../protocol/units.ts';
import { countReadyReplicas } from '../../../../protocol/workloads/container-status.ts';
import { endedOf } from '../../../../protocol/workloads/ended-replicas.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { upcomingTick } from '../../../../protocol/workloads/schedule.ts';
import { CliError, usageError } from '../../cli-error.ts';
import type { Api } from '../../client/api.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import { positionals } from '../../command-module.ts';
import type { ConfirmFlags } from '../../flags/confirm.ts';
import { confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { cronSettingsOf, withCronFlags } from '../../flags/cron.ts';
import type { DetachFlag } from '../../flags/detach.ts';
import { followOperation, withDetachFlag } from '../../flags/detach.ts';
import { option, repeatable } from '../../flags/option.ts';
import type { ClusterFlag, RolloutFlags } from '../../flags/rollout.ts';
import { formatPolicy, policyOf, withClusterFlag, withRolloutFlags } from '../../flags/rollout.ts';
import type { SelectorFlags } from '../../flags/selector.ts';
import { sleepAfterOption } from '../../flags/sleep.ts';
import { FIRST_COMMAND } from '../../help.ts';
import { ignoreRefusal } from '../../ignore-refusal.ts';
import type { CronSettings } from '../../parse/cron.ts';
import { shortImage } from '../../parse/image.ts';
import { parseApp, parseDuration, parseReplicas, wholeNumber } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { nextTickText } from '../../view/cron.ts';
import { skippedText } from '../../view/decision.ts';
import { count, formatAge, printableLine } from '../../view/format.ts';
import { fetchProblems, problemLines } from '../../view/problems.ts';
import { fieldLines } from '../../view/table.ts';
import { volumeLocation, volumeName } from '../../view/volumes.ts';
import { relatedVolumes } from '../../volume-notes.ts';
import { runTable } from '../inspection/job.ts';
import { autoscaleFields } from '../stacks/autoscale.ts';
import { appAddressFields } from '../traffic/network.ts';
import { containerTable } from './container.ts';

interface SettingFlags extends RolloutFlags, CronSettings {
  readonly description?: string;
  readonly onHostLoss?: HostLossPolicy['replace'];
  readonly after?: number;
  readonly defaultRollout?: boolean;
  readonly suspend?: true;
  readonly resume?: true;
  readonly keepVersions?: number;
  readonly alert?: readonly string[];
  readonly metrics?: App['metrics'] | 'none';
  readonly sleepAfter?: number;
}

export const appCommands: CommandModule = {
  add: addApp,
  listings: [{ command: 'app ls', collections: ['apps'], completes: ['stack/app', 'app-or-container'] }],
};

/** Applies one `NAME=VALUE` of `--alert`. The value `default` removes the setting. */
function applyAlertFlag(before: AlertThresholds, text: string): AlertThresholds {
  const name = alertSettings.find((each) => text.startsWith(`${each}=`));
  if (name === undefined) throw usageError(`expected NAME=VALUE, where NAME is one of: ${alertSettings.join(', ')}`);
  const value = text.slice(name.length + 1);
  const { [name]: _old, ...rest } = before;
  const setting = value === 'default' ? {} : readAlertSetting(name, value);
  if (setting === undefined) throw usageError(`${name} must be one of: ${alertValuesOf(name)}, default`);
  return { ...rest, ...setting };
}

const formatThresholds = (alerts: AlertThresholds): string =>
  Object.entries(alerts)
    .map(([name, value]) => `${name}=${value}`)
    .join(', ');

function addApp(program: Command, handle: Handle): void {
  const app = program.command('app').description('Manage apps, their versions, autoscaling and stacks');
  for (const parent of [program, app]) {
    const list = parent.command('ls').description('List apps, with their images and URLs').argument('[stack]');
    list.addOption(repeatable('-l, --selector <rules>', 'Filter by labels, such as tier=web'));
    handle(list.option('--stack <name>', 'Filter by stack'), listApps);
  }
  const scale = program
    .command('scale')
    .description('Change the number of replicas')
    .argument('<stack/app>')
    .argument('[replicas]', 'Number of replicas; STACK/APP=REPLICAS works too');
  handle(withDetachFlag(withClusterFlag(scale)), scaleApp);
  handle(app.command('show').description('Show an app and its containers').argument('<stack/app>'), showApp);
  const remove = app.command('rm').description('Remove an app, its containers and its versions, but keep its volumes');
  handle(withConfirmFlags(withDetachFlag(remove.argument('<stack/app>'))), removeApp);
  const set = app
    .command('set')
    .description('Create an app or update its settings; omitted settings are unchanged')
    .argument('<stack/app>');
  handle(
    withCronFlags(withRolloutFlags(set))
      .addOption(new Option('--suspend', 'Cron jobs: start no more runs; active runs continue').conflicts('resume'))
      .option('--resume', 'Cron jobs: resume the schedule from its next tick')
      .option('--default-rollout', 'Reset the rollout policy to the defaults')
      .option('--description <text>', 'Description of the app')
      .addOption(
        repeatable(
          '--alert <name=value>',
          "Alert threshold, 'off' or 'default'; names: down, crashes, memoryPercent, errorPercent, minRequests",
          (text) => applyAlertFlag({}, text),
        ),
      )
      .addOption(
        option(
          '--metrics <port[/path]>',
          "Where Prometheus scrapes the app (default path: /metrics), or 'none'",
          parseMetrics,
        ),
      )
      .addOption(sleepAfterOption())
      .addOption(
        option(
          '--keep-versions <number>',
          `Newest versions to keep, besides those in use (default: ${limits.keptVersions})`,
          wholeNumber('number of versions', 1, limits.keptVersionsMax),
        ),
      )
      .addOption(
        new Option(
          '--on-host-loss <policy>',
          "When to replace a lost host's containers; 'majority' requires that most members are reachable",
        ).choices(['always', 'majority', 'never']),
      )
      .addOption(
        option(
          '--after <duration>',
          "Time to wait before replacing a lost host's containers (default: 0s)",
          parseDuration,
        ),
      ),
    setApp,
  );
  const undeploy = app.command('undeploy').description("Stop and remove an app's containers, but keep its versions");
  handle(withConfirmFlags(withDetachFlag(withClusterFlag(undeploy.argument('<stack/app>')))), undeployApp);
}

const readyCount = (app: App, cluster: string, containers: readonly Container[]): number =>
  countReadyReplicas(containers.filter((c) => c.appUid === app.uid && c.cluster === cluster));

/** Summarizes an app's deployments. The ready count is shown only if some replicas are not ready. */
const deploymentsText = (app: AppItem, containers: readonly Container[]): string =>
  app.deployments
    .map((deployment) => {
      const { cluster, version, replicas, rollout, skipped } = deployment;
      if (isJob(app)) return `${app.mode} v${version} in ${cluster}`;
      const rolling =
        rollout === undefined ? '' : ` (from v${rollout.from.version}, ${rollout.open} updated or updating)`;
      const ready = readyCount(app, cluster, containers);
      const { finished, failed } = endedOf(deployment);
      return [
        `${app.mode === 'global' ? 'one per host: ' : ''}${replicas} of v${version} in ${cluster}${rolling}`,
        ...(ready + finished.length < replicas && !isAsleep(app)
          ? [app.health === 'unknown' ? `${replicas - ready} not reporting` : `${ready} ready`]
          : []),
        ...(finished.length > 0 ? [`${finished.length} finished`] : []),
        ...(failed.length > 0 ? [`${failed.length} out of restarts`] : []),
        ...(skipped === undefined ? [] : [`${count(skipped.length, 'host')} skipped`]),
      ].join(', ');
    })
    .join(', ');

const firstOf = ([first, ...others]: readonly string[]): string | undefined =>
  others.length === 0 ? first : `${first} (+${others.length})`;

/** Returns the images of an app's containers. Without containers, it returns that of the deployed or the latest version. */
async function imagesOf(api: Api, app: App, containers: readonly Container[]): Promise<readonly string[]> {
  const running = containers.filter(({ appUid }) => appUid === app.uid).map(({ image }) => image);
  const number = app.deployments[0]?.version ?? app.latestVersion;
  if (running.length > 0 || number === 0) return running;
  const { item } = await api.find('getVersion', { params: { stack: app.stack, app: app.name, number } });
  return item === undefined ? [] : [item.spec.image];
}

/** Prints a table of apps and their deployments. */
async function appTable(session: Session, apps: readonly AppItem[], stack: string | undefined, empty: string) {
  const nowMs = Date.now();
  const api = await session.api();
  const query = { stack };
  const isTable = session.options.json !== true && session.options.quiet !== true;
  const [containers, routes] = isTable
    ? await Promise.all([api.list('listContainers', { query }), api.list('listRoutes', { query })])
    : [[], []];
  const routesOf = (app: App) =>
    routes.filter((route) => route.stack === app.stack && route.app === app.name && route.state === 'active');
  const urlsOf = (app: App) => namedFirst(routesOf(app)).flatMap((route) => mainUrl(route) ?? []);
  const images = new Map<string, readonly string[]>();
  for (const app of isTable ? apps : []) images.set(app.uid, await imagesOf(api, app, containers));
  session.table(
    [
      { title: 'APP', cell: (app) => `${app.stack}/${app.name}` },
      { title: 'STATE', cell: (app) => app.health, isState: true },
      {
        title: 'DEPLOYMENTS',
        cell: (app) => (app.state === 'deleting' ? 'being removed' : deploymentsText(app, containers) || 'none'),
      },
      { title: 'LATEST', cell: (app) => (app.latestVersion === 0 ? '' : `v${app.latestVersion}`) },
      { title: 'IMAGE', cell: (app) => [...new Set(images.get(app.uid)?.map(shortImage))].join(', ') },
      { title: 'URL', cell: (app) => firstOf(urlsOf(app)) },
      { title: 'UPDATED', cell: (app) => formatAge(app.updatedAt, nowMs), isNumber: true },
      { title: 'DESCRIPTION', cell: (app) => app.description },
    ],
    apps,
    (app) => `${app.stack}/${app.name}`,
    empty,
  );
  for (const { problem } of apps.flatMap(routesOf))
    if (problem) session.info(session.paint('busy', `problem: ${printableLine(problem.detail)}`));
}

async function listApps(session: Session, flags: SelectorFlags, args: readonly string[]): Promise<void> {
  const stack = args[0] ?? flags.stack;
  const api = await session.api();
  const apps = await api.list('listApps', { query: { stack, selector: flags.selector?.join(',') } });
  const empty = flags.selector ? 'no app matches' : `no apps yet; to deploy one: ${FIRST_COMMAND}`;
  await appTable(session, apps, stack, empty);
}

async function showApp(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const name = parseApp(positionals(args)[0]);
  const api = await session.api();
  const app = await api.call('getApp', { params: name });
  const containers = await api.list('listContainers', { query: name });
  const routes = await api.list('listRoutes', { query: name });
  const urls = namedFirst(routes).flatMap((route) => route.urls);
  const problems = await fetchProblems(api, name);
  const [appAddress] = (await api.list('listAppAddresses', { query: name }).catch(ignoreRefusal)) ?? [];
  const volumes = await relatedVolumes(session, name);
  const isAutoscaled = app.deployments.some(({ autoscale }) => autoscale);
  const autoscalers = isAutoscaled ? await api.list('listAutoscalers', { query: name }) : undefined;
  const runs = isJob(app) ? await api.list('listRuns', { query: name }) : undefined;
  if (session.options.json === true) {
    const nextTickAt = app.cron && upcomingTick(app.cron, Date.now());
    const related = { appAddress, containers, volumes, autoscalers, runs, nextTickAt };
    return session.json({ ...app, urls, ...(problems.length > 0 && { problems }), ...related });
  }
  const loss = app.onHostLoss;
  const fields = [
    ['app', `${app.stack}/${app.name}`],
    ['description', app.description],
    ['state', app.state === 'deleting' ? `${app.health} (being removed)` : app.health],
    ...urls.map((url) => ['url', url] as const),
    ['deployments', deploymentsText(app, containers) || 'none'],
    ...(await autoscaleFields(api, autoscalers ?? [])),
    ['schedule', app.cron && `${app.cron.schedule} (${app.cron.timeZone})`],
    ['overlap', app.cron?.overlap],
    ['next run', app.cron && nextTickText(app.cron)],
    ['runs kept', runs && (app.history ?? limits.runHistory)],
    ...app.deployments.flatMap(({ skipped = [] }) => skipped.map((host) => ['skipped', skippedText(host)] as const)),
    ...volumes.map(
      (volume) => ['volume', `${volumeName(volume)} on ${volumeLocation(volume) ?? 'no host yet'}`] as const,
    ),
    ...(appAddress === undefined ? [] : appAddressFields(appAddress)),
    ['latest version', app.latestVersion || undefined],
    ['metrics', app.metrics && formatMetricsEndpoint(app.metrics)],
    ['sleeps after', app.sleepAfterMs && writeDuration(app.sleepAfterMs)],
    ['versions kept', app.keepVersions],
    ['on host loss', loss && onHostLoss(loss)],
    ['alert thresholds', app.alerts && formatThresholds(app.alerts)],
    ['rollout policy', app.rollout && formatPolicy(app.rollout)],
    ['created', app.createdAt],
  ] as const;
  session.lines([...fieldLines(fields, session.paint), '', ...problemLines(problems, session.paint)]);
  if (runs !== undefined) runTable(session, runs);
  else
    containerTable(
      session,
      containers,
      isAsleep(app) ? 'no containers; the next request wakes the app' : 'no containers',
    );
}

const onHostLoss = ({ replace, afterMs }: HostLossPolicy): string =>
  replace === 'never' ? 'never replace' : `replace ${replace} after ${afterMs / 1_000}s`;

function parseMetrics(text: string): SettingFlags['metrics'] {
  const endpoint = text === 'none' ? text : parseMetricsEndpoint(text);
  if (endpoint !== undefined) return endpoint;
  throw usageError(`invalid metrics endpoint '${text}': expected a value such as 9090, 8080/stats or none`);
}

async function setApp(session: Session, flags: SettingFlags, args: readonly string[]): Promise<void> {
  const name = parseApp(positionals(args)[0]);
  const api = await session.api();
  const { item: before, etag } = await api.find('getApp', { params: name });
  const { replace = 'always', afterMs = 0 } = before?.onHostLoss ?? {};
  const { description, onHostLoss, after, defaultRollout } = flags;
  const policy = policyOf(flags);
  const kept = defaultRollout === true ? {} : before?.rollout;
  const cron = { ...cronSettingsOf(flags), suspended: flags.resume ? false : flags.suspend };
  const isCronChange = (cron.schedule ?? cron.timeZone ?? cron.overlap ?? cron.suspended) !== undefined;
  if (isCronChange && before?.cron === undefined)
    throw new CliError(exitCodes.notFound, `${args[0]} is not a cron job`, { next: 'shoal job ls --cron' });
  const change = {
    description,
    ...cron,
    keepVersions: flags.keepVersions,
    alerts: flags.alert?.reduce(applyAlertFlag, before?.alerts ?? {}),
    sleepAfterMs: flags.sleepAfter,
    metrics: flags.metrics === 'none' ? before?.metrics && null : flags.metrics,
    ...((onHostLoss ?? after) === undefined
      ? {}
      : { onHostLoss: { replace: onHostLoss ?? replace, afterMs: after ?? afterMs } }),
    ...((policy ?? defaultRollout) === undefined ? {} : { rollout: { ...kept, ...policy } }),
  };
  const { status, body } = await api.send('putApp', { params: name, body: change, ifMatch: etag });
  session.done(`app ${name.stack}/${name.app} ${status === 201 ? 'created' : 'updated'}`, body);
  if (isCronChange && body.cron) session.info(`next run: ${nextTickText(body.cron)}`);
}

async function scaleApp(session: Session, flags: ClusterFlag & DetachFlag, args: readonly string[]): Promise<void> {
  const [text = '', replicas, ...extra] = args.flatMap((arg) => arg.split('='));
  if (replicas === undefined || extra.length > 0)
    throw usageError('expected one app and its number of replicas', `shoal scale ${text} REPLICAS`);
  const name = parseApp(text);
  const api = await session.api();
  const params = { ...name, cluster: flags.cluster };
  const response = await api.send('scale', { params, body: { replicas: parseReplicas(replicas) } });
  await followOperation(session, flags, response, `${text} is already scaled to ${replicas}`);
}

type RemovalFlags = ConfirmFlags & DetachFlag;

async function undeployApp(
  session: Session,
  flags: ClusterFlag & RemovalFlags,
  args: readonly string[],
): Promise<void> {
  const [text] = positionals(args);
  const name = parseApp(text);
  await confirm(session, flags, text, `This stops and removes all containers of ${text} in cluster ${flags.cluster}.`);
  const api = await session.api();
  const response = await api.send('undeploy', { params: { ...name, cluster: flags.cluster } });
  await followOperation(session, flags, response, `${text} undeployed from ${flags.cluster}`);
}

async function removeApp(session: Session, flags: RemovalFlags, args: readonly string[]): Promise<void> {
  const [text] = positionals(args);
  const name = parseApp(text);
  const api = await session.api();
  // Report a mistyped name before asking the user to confirm it.
  await api.send('getApp', { params: name });
  await confirm(session, flags, text, `This removes ${text} with all its containers, versions and settings.`);
  const used = new Set((await relatedVolumes(session, name)).map(volumeName));
  const response = await api.send('deleteApp', { params: name });
  await followOperation(session, flags, response, `${text} removed`);
  if (used.size === 0) return;
  // An image's volume that is still empty is removed with the app.
  const kept = (await relatedVolumes(session, { stack: name.stack })).map(volumeName).filter((one) => used.has(one));
  if (kept.length > 0) session.info(`volumes kept: ${kept.join(', ')}; to delete one: shoal volume rm ${kept[0]}`);
}
