import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { isActive, runDurationMs } from '../../../../protocol/run-state.ts';
import type { Run } from '../../../../protocol/schemas/workloads/run.ts';
import { CliError } from '../../cli-error.ts';
import type { Api } from '../../client/api.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { followRun, paramsOf, printOutput, reportRun } from '../../follow-run.ts';
import { parseApp, parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { untilInterrupt } from '../../until-interrupt.ts';
import { formatAge, formatDuration } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';

export const jobCommands: CommandModule = { add: addJob };

function addJob(program: Command, handle: Handle): void {
  const job = program.command('job').description('Inspect and stop the runs of jobs, and manage cron jobs');
  const ofRun = (name: string, description: string, fallback = 'the latest run') =>
    job
      .command(name)
      .description(description)
      .argument('<stack/app>')
      .argument('[run]', `Run ID (default: ${fallback})`);
  handle(
    job.command('ls').description('List runs, newest first').argument('[stack-or-job]', 'STACK or STACK/APP'),
    listRuns,
  );
  handle(ofRun('show', 'Show the result of a run and its attempts'), showRun);
  handle(
    ofRun('logs', 'Show the output of a run')
      .option('-f, --follow', 'Follow the output until the run ends')
      .option('-c, --container <name>', 'Show the output of a sidecar or init container instead'),
    showLogs,
  );
  handle(ofRun('wait', "Wait for a run to finish, and exit as 'shoal run' would"), waitForRun);
  handle(ofRun('stop', 'Stop a run, without a retry', 'all active runs'), stopRuns);
}

function durationText(run: Pick<Run, 'attempts'>): string {
  const ms = runDurationMs(run, Date.now());
  return ms === undefined ? '' : formatDuration(ms);
}

/** Prints a table of runs. `shoal app show` uses it too. */
export function runTable(session: Session, runs: readonly Run[]): void {
  const nowMs = Date.now();
  session.table(
    [
      { title: 'JOB', cell: (run) => `${run.stack}/${run.app}` },
      { title: 'RUN', cell: (run) => run.id },
      { title: 'VERSION', cell: (run) => `v${run.version}` },
      { title: 'STATE', cell: (run) => run.state, isState: true },
      { title: 'EXIT', cell: (run) => run.exitCode, isNumber: true },
      { title: 'ATTEMPTS', cell: (run) => run.attempts.length, isNumber: true },
      { title: 'HOST', cell: (run) => run.attempts.at(-1)?.hostName },
      { title: 'DURATION', cell: durationText, isNumber: true },
      { title: 'AGE', cell: (run) => formatAge(run.createdAt, nowMs), isNumber: true },
    ],
    runs,
    (run) => run.id,
    'no runs yet; to start one: shoal run STACK/NAME --image IMAGE -- COMMAND',
  );
}

async function listRuns(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const [filter] = positionals(args);
  const query = filter === '' ? {} : filter.includes('/') ? parseApp(filter) : { stack: parseName(filter, 'stack') };
  runTable(session, await (await session.api()).list('listRuns', { query }));
}

async function findRun(api: Api, args: readonly string[]): Promise<Run> {
  const [job, id] = positionals(args);
  const name = parseApp(job);
  if (id !== '') return api.call('getRun', { params: { ...name, run: id } });
  const [latest] = await api.list('listRuns', { query: name });
  if (latest === undefined) throw new CliError(exitCodes.notFound, `${job} has no runs`, { next: 'shoal job ls' });
  return latest;
}

async function showRun(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const run = await findRun(await session.api(), args);
  if (session.options.json === true) return session.json(run);
  const fields = [
    ['run', run.id],
    ['job', `${run.stack}/${run.app} v${run.version} in ${run.cluster}`],
    ['state', run.state],
    ['exit code', run.exitCode],
    ['reason', run.detail],
    ['scheduled', run.scheduledAt],
    ['created', `${run.createdAt} by ${run.createdBy}`],
    ['finished', run.finishedAt],
  ] as const;
  session.lines([...fieldLines(fields, session.paint), '']);
  session.table(
    [
      { title: 'CONTAINER', cell: (attempt) => attempt.containerId },
      { title: 'HOST', cell: (attempt) => attempt.hostName },
      {
        title: 'OUTCOME',
        cell: ({ outcome, startedAt }) => outcome ?? (startedAt === undefined ? 'starting' : 'running'),
      },
      { title: 'DURATION', cell: (attempt) => durationText({ attempts: [attempt] }), isNumber: true },
      { title: 'DETAIL', cell: (attempt) => attempt.detail },
    ],
    run.attempts,
    (attempt) => attempt.containerId,
    'no attempts',
  );
}

async function showLogs(
  session: Session,
  { follow, container }: { readonly follow?: boolean; readonly container?: string },
  args: readonly string[],
): Promise<void> {
  const api = await session.api();
  const run = await findRun(api, args);
  if (follow === true)
    return untilInterrupt(session, async () => void (await followRun(session, api, run, true, container)));
  for await (const entry of api.jsonLines('readRunLogs', { params: paramsOf(run), query: { container } }))
    await printOutput(session, entry);
}

async function waitForRun(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const api = await session.api();
  const run = await findRun(api, args);
  reportRun(session, isActive(run) ? await followRun(session, api, run, false) : run);
}

async function stopRuns(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const api = await session.api();
  const named = await findRun(api, args);
  const { stack, app } = named;
  const runs = (args.length > 1 ? [named] : await api.list('listRuns', { query: { stack, app } })).filter(isActive);
  for (const run of runs) await api.call('stopRun', { params: paramsOf(run) });
  const ended: Run[] = [];
  for (const run of runs) ended.push(await followRun(session, api, run, false));
  const lines = ended.map(({ id, state }) => `run ${id} of ${stack}/${app}: ${state}`);
  session.done(lines.join('\n') || `${stack}/${app}: nothing to stop`, ended);
}
