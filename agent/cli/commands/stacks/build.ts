import type { Command } from 'commander';
import type { Build } from '../../../../protocol/schemas/stacks/build.ts';
import { queueName } from '../../../../protocol/stacks/build-summary.ts';
import { usageError } from '../../cli-error.ts';
import { findBuild } from '../../client/find-build.ts';
import type { CommandModule, Handle, Handler } from '../../command-module.ts';
import type { DetachFlag } from '../../flags/detach.ts';
import { buildLogLines, buildParams, followBuild, followDeploy } from '../../follow-build.ts';
import { parseDefinition } from '../../parse/build-name.ts';
import type { Session } from '../../session.ts';
import { untilInterrupt } from '../../until-interrupt.ts';
import { printableLine, printableLog } from '../../view/format.ts';
import { addBuildDefinitions } from './build-definitions.ts';
import { addDetectCommand } from './build-detect.ts';
import { addDirectoryCommand, buildDirectory, type DirectoryFlags } from './build-directory.ts';

export const buildCommands: CommandModule = {
  add: addBuild,
  listings: [{ command: 'build ls', collections: ['build-definitions'], completes: ['stack/definition'] }],
};

function addBuild(program: Command, handle: Handle): void {
  const build = program.command('build').description('Build images on the mesh, from git or from a directory');
  addBuildDefinitions(build, handle);
  addDetectCommand(build, handle);
  const detachable = (command: Command) =>
    command.option('-d, --detach', 'Print the build ID and exit without waiting');
  handle<DirectoryFlags & DetachFlag>(detachable(addDirectoryCommand(build)), async (session, flags, [directory]) =>
    reportStarted(session, flags, await buildDirectory(session, flags, directory)),
  );
  const ofBuild = (name: string, description: string) =>
    build
      .command(name)
      .description(description)
      .argument('<stack/definition>', 'STACK/NAME, STACK for uploaded directories, or a build ID')
      .argument('[build]', 'Build number (default: the latest build)');
  handle(
    detachable(build.command('run').description('Start a build, and follow its log and its deploy'))
      .argument('<stack/definition>', 'STACK/NAME, STACK for uploaded directories, or a build ID')
      .argument('[build]', 'Number of a build whose commit or upload to build again')
      .option('--ref <name>', "Branch or tag to build (default: the definition's)")
      .option('--no-cache', 'Run every step again, even if no input has changed'),
    run,
  );
  handle(
    ofBuild('logs', 'Show the log of a build').option('-f, --follow', 'Follow the log until the build ends'),
    logs,
  );
  handle(ofBuild('cancel', 'Stop a queued or running build'), cancel);
}

const run: Handler<DetachFlag & { readonly ref?: string; readonly cache: boolean }> = async (session, flags, args) => {
  const [name = '', number] = args;
  const isRepeated = number !== undefined || name.startsWith('bd_');
  if (isRepeated && (flags.ref !== undefined || !flags.cache))
    throw usageError('--ref and --no-cache cannot be used with an earlier build');
  const body = { ref: flags.ref, ...(!flags.cache && { noCache: true }) };
  const api = await session.api();
  const started = isRepeated
    ? await api.call('rerunBuild', { params: buildParams(await findBuild(api, args)) })
    : await api.call('startBuild', { params: parseDefinition(name), body });
  await reportStarted(session, flags, started);
};

async function reportStarted(session: Session, { detach }: DetachFlag, started: Build): Promise<void> {
  const isJson = session.options.json === true;
  const name = `${queueName(started)} ${started.number}`;
  if (detach) {
    if (isJson) return session.json(started);
    session.print(started.id);
    return session.suggest(`shoal build logs -f ${name}`);
  }
  session.info(`build #${started.number} queued; to stop it: shoal build cancel ${name}`);
  const built = await followBuild(session, started);
  if (!isJson) session.print(printableLine(`${built.repository}:${built.result?.tag}`));
  const deployed = await followDeploy(session, built);
  if (isJson) session.json(deployed);
}

const logs: Handler<{ readonly follow?: boolean }> = async (session, { follow = false }, args) => {
  const build = await findBuild(await session.api(), args);
  await untilInterrupt(session, async () => {
    for await (const text of buildLogLines(session, build, follow)) {
      if (session.options.json === true) session.jsonLine({ text });
      else session.print(printableLog(text, session.hasColor));
    }
  });
};

const cancel: Handler<object> = async (session, _flags, args) => {
  const api = await session.api();
  const build = await api.call('cancelBuild', { params: buildParams(await findBuild(api, args)) });
  const outcome = build.state === 'cancelled' ? 'cancelled' : `had already finished (${build.state})`;
  session.done(`build #${build.number} of ${queueName(build)} ${outcome}`, build);
};
