import type { Command } from 'commander';
import type { ApiBody } from '../../../../protocol/api-client.ts';
import { exitCodes } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { upcomingTick } from '../../../../protocol/schedule.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { CronPolicy } from '../../../../protocol/schemas/workloads/cron.ts';
import { CliError, usageError } from '../../cli-error.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { cronSettingsOf, withCronFlags } from '../../flags/cron.ts';
import type { DetachFlag } from '../../flags/detach.ts';
import type { CronSettings } from '../../parse/cron.ts';
import { parseApp } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { nextTickText } from '../../view/cron.ts';
import { formatAge } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';
import { runTable } from '../inspection/job.ts';
import { startRun } from '../inspection/run.ts';

const EXAMPLES = `
Examples:
  # Create a cron job
  shoal deploy shop/backup --image backup:1 --schedule '0 3 * * *' --time-zone Europe/Berlin

  # Run it now, and show its output
  shoal job cron run shop/backup

  # Remove it
  shoal app rm shop/backup
`;

export const cronCommands: CommandModule = { parent: 'job', add: addCron };

function addCron(parent: Command, handle: Handle): void {
  const cron = parent.command('cron').description('Manage cron jobs').addHelpText('after', EXAMPLES);
  const onApp = (name: string, description: string) =>
    cron.command(name).description(description).argument('<stack/app>');
  handle(cron.command('ls').description('List cron jobs').option('--stack <name>', 'Filter by stack'), listCronJobs);
  handle(onApp('show', 'Show the schedule and the runs of a cron job'), showCronJob);
  handle(withCronFlags(onApp('set', 'Change the schedule; omitted settings are unchanged')), setCronJob);
  const run = onApp('run', 'Start a run now, regardless of the schedule and the overlap policy, and show its output');
  handle(run.option('-d, --detach', 'Print the run ID and exit without waiting'), runNow);
  handle(onApp('suspend', 'Start no more runs until resumed; active runs continue'), (session, _flags: object, args) =>
    change(session, args, { suspended: true }, 'suspended'),
  );
  handle(onApp('resume', 'Resume the schedule from its next tick'), (session, _flags: object, args) =>
    change(session, args, { suspended: false }, 'resumed'),
  );
}

type CronJob = App & { readonly cron: CronPolicy };

const isCronJob = (app: App): app is CronJob => app.cron !== undefined;

const withNextTick = (app: CronJob) => ({ ...app, nextTickAt: upcomingTick(app.cron, Date.now()) });

async function findCronJob(session: Session, args: readonly string[]): Promise<CronJob> {
  const [text] = positionals(args);
  const app = await (await session.api()).call('getApp', { params: parseApp(text) });
  if (isCronJob(app)) return app;
  throw new CliError(exitCodes.notFound, `${text} is not a cron job`, { next: 'shoal job cron ls' });
}

async function listCronJobs(session: Session, { stack }: { readonly stack?: string }): Promise<void> {
  const api = await session.api();
  const [apps, runs] = await Promise.all([
    api.list('listApps', { query: { stack } }),
    api.list('listRuns', { query: { stack } }),
  ]);
  const rows = apps
    .filter(isCronJob)
    .map((app) => ({ ...withNextTick(app), lastRun: runs.find(({ appUid }) => appUid === app.uid) }));
  session.table(
    [
      { title: 'CRON JOB', cell: (app) => `${app.stack}/${app.name}` },
      { title: 'SCHEDULE', cell: ({ cron }) => cron.schedule },
      { title: 'TIME ZONE', cell: ({ cron }) => cron.timeZone },
      {
        title: 'LAST RUN',
        cell: ({ lastRun }) => lastRun && `${lastRun.state}, ${formatAge(lastRun.createdAt, Date.now())} ago`,
      },
      { title: 'NEXT RUN', cell: ({ cron }) => nextTickText(cron) },
    ],
    rows,
    (app) => `${app.stack}/${app.name}`,
    "no cron jobs yet; to create one: shoal deploy STACK/NAME --image IMAGE --schedule '0 3 * * *'",
  );
}

async function showCronJob(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const app = await findCronJob(session, args);
  const runs = await (await session.api()).list('listRuns', { query: { stack: app.stack, app: app.name } });
  if (session.options.json === true) return session.json({ ...withNextTick(app), runs });
  const [deployment] = app.deployments;
  const fields = [
    ['cron job', `${app.stack}/${app.name}`],
    ['schedule', app.cron.schedule],
    ['time zone', app.cron.timeZone],
    ['overlap', app.cron.overlap],
    ['history', app.history ?? limits.runHistory],
    ['version', deployment && `v${deployment.version} in ${deployment.cluster}`],
    ['next run', nextTickText(app.cron)],
  ] as const;
  session.lines([...fieldLines(fields, session.paint), '']);
  if (runs.length > 0) runTable(session, runs);
  else session.info(`no runs yet; to start one now: shoal job cron run ${app.stack}/${app.name}`);
}

async function runNow(session: Session, flags: DetachFlag, args: readonly string[]): Promise<void> {
  await findCronJob(session, args);
  session.clearDeadline();
  await startRun(session, flags, parseApp(positionals(args)[0]), {});
}

async function setCronJob(session: Session, flags: CronSettings, args: readonly string[]): Promise<void> {
  const body = cronSettingsOf(flags);
  if (Object.values(body).every((value) => value === undefined))
    throw usageError('specify --schedule, --time-zone, --overlap or --history');
  await change(session, args, body, 'updated');
}

async function change(session: Session, args: readonly string[], body: ApiBody<'putApp'>, verb: string): Promise<void> {
  const { stack, name } = await findCronJob(session, args);
  const app = await (await session.api()).call('putApp', { params: { stack, app: name }, body });
  session.done(`cron job ${stack}/${name} ${verb}`, app);
  if (app.cron?.suspended === false) session.info(`next run: ${nextTickText(app.cron)}`);
}
