import type { Command } from 'commander';
import type { ApiBody } from '../../../../protocol/api-client.ts';
import type { Run } from '../../../../protocol/schemas/workloads/run.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { usageError } from '../../cli-error.ts';
import type { Api } from '../../client/api.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { findVersion, readDraftSpec, type VersionSource, withSpecFlags } from '../../flags/spec.ts';
import { followRun, paramsOf, reportRun } from '../../follow-run.ts';
import { type AppName, parseApp, parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { type ShortHelp, withShortHelp } from '../../short-help.ts';
import { noteImageVolumes } from '../../volume-notes.ts';

interface RunFlags extends VersionSource {
  readonly cluster?: string;
  readonly detach?: boolean;
}

const HELP = `
The exit code is the container's. It is 124 if the run timed out, 125 if the container did not start or its outcome is
unknown, and 130 if the run was stopped. Ctrl-C stops the run. For this command, --timeout is the same as --run-timeout.

Examples:
  # Run a command and show its output
  shoal run ops/hello --image busybox -- echo hello

  # Run a migration with the image, environment, secrets and network of shop/web
  shoal run shop/migrate --from web --timeout 10m -- ./manage.py migrate

  # Run it again, without waiting
  shoal run shop/migrate --detach
`;

const SHORT_HELP: ShortHelp = {
  examples: [
    'shoal run ops/hello --image busybox -- echo hello',
    'shoal run shop/migrate --from web -- ./manage.py migrate',
  ],
  flags: {
    image: 'Image to run',
    from: 'Use the image, variables and secrets of an app',
    env: 'Set a variable: KEY=VALUE',
    volume: 'Mount a volume: NAME:/path',
    memory: 'Memory limit, such as 256m',
    retries: 'Retries after a failure',
    'run-timeout': 'Stop each attempt after this time',
    detach: 'Print the run ID and exit without waiting',
  },
  details: HELP,
};

export const runCommands: CommandModule = { add: addRun };

function addRun(program: Command, handle: Handle): void {
  const run = program
    .command('run')
    .description("Run a job once, show its output, and exit with the container's exit code")
    .argument('<stack/app>', 'Job to run; it and its stack are created if they do not exist')
    .argument('[command...]', "Command to run instead of the image's (after --)");
  withSpecFlags(run, [
    '--from <app>',
    'Borrow the image, environment, secrets and networks of an app in the same stack',
  ])
    .option('--cluster <name>', "Cluster to run in (default: the job's cluster, or 'default')")
    .option('-d, --detach', 'Print the run ID and exit without waiting');
  withShortHelp(run, SHORT_HELP);
  // A user who limits the time of a run expects the run to stop, and not only this command.
  run.hook('preAction', () => {
    const { timeout, runTimeout } = run.optsWithGlobals();
    if (timeout !== undefined && runTimeout === undefined) run.setOptionValueWithSource('runTimeout', timeout, 'cli');
  });
  handle(run, runJob);
}

async function runJob(session: Session, flags: RunFlags, args: readonly string[]): Promise<void> {
  const name = parseApp(positionals(args)[0]);
  session.clearDeadline();
  await startRun(session, flags, name, await requestOf(session, await session.api(), name, flags, args.slice(1)));
}

/** Starts a run and follows it. */
async function startRun(
  session: Session,
  flags: Pick<RunFlags, 'detach'>,
  name: AppName,
  body: ApiBody<'startRun'>,
): Promise<void> {
  const api = await session.api();
  // Listen before the request is sent, so that no Ctrl-C leaves a run behind.
  const interrupted = Promise.withResolvers<void>();
  const release = session.io.onInterrupt(interrupted.resolve);
  try {
    const run = await api.call('startRun', { params: name, body });
    if (flags.detach === true) return showStarted(session, run);
    const stopping = interrupted.promise.then(async () => {
      session.info(`stopping run ${run.id}; press Ctrl-C again to exit without waiting`);
      await api.call('stopRun', { params: paramsOf(run) });
    });
    const finished = followRun(session, api, run);
    const outcome = await Promise.race([finished, stopping.then(() => finished)]);
    await noteImageVolumes(session, name);
    reportRun(session, outcome);
  } finally {
    release();
  }
}

async function requestOf(
  session: Session,
  api: Api,
  name: AppName,
  { from, ...flags }: RunFlags,
  command: readonly string[],
): Promise<ApiBody<'startRun'>> {
  const lender = from === undefined ? undefined : parseApp(from.includes('/') ? from : `${name.stack}/${from}`);
  if (lender !== undefined && lender.stack !== name.stack) {
    throw usageError(
      '--from must name an app in the stack of the job',
      `shoal run ${lender.stack}/${name.app} --from ${lender.app}`,
    );
  }
  let draft = await readDraftSpec(session, flags, command);
  if (draft !== undefined && draft.spec.image === undefined && lender === undefined) {
    const { item: job } = await api.find('getApp', { params: name });
    if (job === undefined || flags.file !== undefined)
      throw usageError('--image is required', 'add --image IMAGE, or borrow one with --from APP');
    if (!isJob(job))
      throw usageError(
        `${name.stack}/${name.app} is not a job, but a job can borrow its image and variables`,
        `shoal run ${name.stack}/${name.app}-run --from ${name.app} -- COMMAND`,
      );
    const { spec } = await findVersion(api, name, String(job.deployments[0]?.version ?? ''));
    draft = await readDraftSpec(session, flags, command, spec);
  }
  if ((draft?.mode ?? 'job') !== 'job' || draft?.routes !== undefined || (draft?.replicas ?? 1) !== 1)
    throw usageError(
      `${flags.file} does not describe a job`,
      `shoal deploy ${name.stack}/${name.app} -f ${flags.file}`,
    );
  const cluster = flags.cluster ?? draft?.cluster;
  return { cluster: cluster && parseName(cluster, 'cluster'), spec: draft?.spec, from: lender?.app };
}

function showStarted(session: Session, run: Run): void {
  if (session.options.json === true) session.json(run);
  else session.print(run.id);
  session.suggest(`shoal job logs -f ${run.stack}/${run.app} ${run.id}`);
}
