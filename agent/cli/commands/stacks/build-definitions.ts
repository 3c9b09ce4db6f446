import type { Command } from 'commander';
import type { BuildDefinition } from '../../../../protocol/schemas/stacks/build-definition.ts';
import { deployedApps, deployKeyOf, refPatterns } from '../../../../protocol/stacks/build-summary.ts';
import { usageError } from '../../cli-error.ts';
import { findBuild } from '../../client/find-build.ts';
import type { Handle, Handler } from '../../command-module.ts';
import { applyFlags, type DefinitionFlags, withDefinitionFlags } from '../../flags/build-definition.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { parseDefinition, parseStackOrDefinition } from '../../parse/build-name.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { buildColumns, buildLines, definitionLines } from '../../view/builds.ts';
import { formatAge, printableLine } from '../../view/format.ts';

/** Adds the subcommands of `shoal build` that manage build definitions. */
export function addBuildDefinitions(build: Command, handle: Handle): void {
  const named = (name: string, description: string) =>
    build.command(name).description(description).argument('<stack/definition>');
  handle(
    withDefinitionFlags(named('set', 'Create or update a definition of how a git repository is built')).addHelpText(
      'after',
      "\nOther settings are kept. To reset one, pass an empty value: --branch ''. A repeatable flag replaces its whole list.\nFor its webhook, use: shoal stack webhook STACK/NAME",
    ),
    set,
  );
  const listing = build
    .command('ls')
    .description('List build definitions, or builds')
    .argument('[stack]', 'STACK, or STACK/NAME with --history')
    .option('--history', 'List builds, newest first');
  handle<{ readonly history?: boolean }>(listing, (session, flags, args) =>
    (flags.history ? listBuilds : list)(session, flags, args),
  );
  handle(
    named('show', 'Show a build definition, or one of its builds').argument('[build]', 'Build number or ID'),
    show,
  );
  handle(withConfirmFlags(named('rm', 'Delete a build definition and its builds; images are kept')), remove);
}

const set: Handler<DefinitionFlags> = async (session, flags, [name = '']) => {
  const params = parseDefinition(name);
  const api = await session.api();
  const { item: before, etag: ifMatch } = await api.find('getBuildDefinition', { params });
  if (before === undefined && !flags.git)
    throw usageError(`--git is required, because build definition ${name} does not exist yet`);
  const body = applyFlags(name, flags, before?.spec);
  reportSaved(
    session,
    await api.call('putBuildDefinition', { params, body, ifMatch }),
    before && deployKeyOf(before.spec.git),
  );
};

function reportSaved(session: Session, definition: BuildDefinition, knownKey?: string): void {
  const name = `${definition.stack}/${definition.name}`;
  session.done(`build definition ${name} saved (revision ${definition.revision})`, definition);
  const key = deployKeyOf(definition.spec.git);
  if (key !== undefined && key !== knownKey && session.options.json !== true) {
    session.info('add this read-only deploy key to the git repository:');
    session.print(printableLine(key));
  }
  session.suggest(`shoal build run ${name}`);
}

const list: Handler<object> = async (session, _flags, [stack]) => {
  const query = { stack: stack && parseName(stack, 'stack') };
  const api = await session.api();
  const [definitions, builds] = await Promise.all([
    api.list('listBuildDefinitions', { query }),
    api.list('listBuilds', { query }),
  ]);
  const nameOf = (each: BuildDefinition) => `${each.stack}/${each.name}`;
  const latest = (each: BuildDefinition) =>
    builds.find((build) => build.stack === each.stack && build.definition === each.name);
  session.table(
    [
      { title: 'NAME', cell: nameOf },
      { title: 'GIT', cell: ({ spec }) => spec.git.url },
      { title: 'REFS', cell: ({ spec }) => refPatterns(spec.git) || 'default branch' },
      { title: 'REPOSITORY', cell: ({ spec }) => spec.repository },
      { title: 'DEPLOYS TO', cell: ({ spec }) => deployedApps(spec.deploy).join(', ') },
      { title: 'LAST BUILD', cell: (each) => latest(each)?.state, isState: true },
      { title: 'AGE', cell: (each) => formatAge(latest(each)?.createdAt, Date.now()), isNumber: true },
    ],
    definitions,
    nameOf,
    'no build definitions; to create one: shoal build set STACK/NAME --git URL',
  );
};

const listBuilds: Handler<object> = async (session, _flags, [name]) => {
  const query = name === undefined ? {} : parseStackOrDefinition(name);
  const builds = await (await session.api()).list('listBuilds', { query });
  session.table(
    buildColumns(Date.now()),
    builds,
    ({ id }) => id,
    'no builds yet; to start one: shoal build run STACK/NAME',
  );
};

const show: Handler<object> = async (session, _flags, args) => {
  const [name = '', number] = args;
  const api = await session.api();
  if (number !== undefined || !name.includes('/')) {
    const build = await findBuild(api, args);
    return session.options.json === true
      ? session.json(build)
      : session.lines(buildLines(build, Date.now(), session.paint));
  }
  const definition = await api.call('getBuildDefinition', { params: parseDefinition(name) });
  if (session.options.json === true) return session.json(definition);
  session.lines(definitionLines(definition, session.paint));
};

const remove: Handler<ConfirmFlags> = async (session, flags, [name = '']) => {
  const params = parseDefinition(name);
  await confirm(
    session,
    flags,
    name,
    `This deletes build definition ${name} with its builds, logs, webhook and generated key.`,
  );
  await (await session.api()).call('deleteBuildDefinition', { params });
  session.done(`build definition ${name} deleted`);
};
