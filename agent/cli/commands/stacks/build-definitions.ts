import type { Command } from 'commander';
import { deployedApps, deployKeyOf, refPatterns } from '../../../../protocol/build-summary.ts';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { BuildDefinition } from '../../../../protocol/schemas/stacks/build-definition.ts';
import { CliError } from '../../cli-error.ts';
import { findBuild } from '../../client/find-build.ts';
import { publicUrl } from '../../client/public-url.ts';
import type { Handle, Handler } from '../../command-module.ts';
import { applyFlags, type DefinitionFlags, withDefinitionFlags } from '../../flags/build-definition.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { printWebhook, type WebhookFlags, withWebhookFlags } from '../../flags/webhook.ts';
import { parseDefinition } from '../../parse/build-name.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { buildLines, definitionLines } from '../../view/builds.ts';
import { formatAge, printableLine } from '../../view/format.ts';

/** Adds the subcommands of `shoal build` that manage build definitions. */
export function addBuildDefinitions(build: Command, handle: Handle): void {
  const named = (name: string, description: string) =>
    build.command(name).description(description).argument('<stack/definition>');
  handle(withDefinitionFlags(named('create', 'Define how a git repository is built')), create);
  handle(
    withDefinitionFlags(named('update', 'Change a build definition')).addHelpText(
      'after',
      "\nOther settings are kept. To reset one, pass an empty value: --poll ''. A repeatable flag replaces its whole list.",
    ),
    update,
  );
  handle(build.command('ls').description('List build definitions').argument('[stack]'), list);
  handle(
    named('show', 'Show a build definition, or one of its builds').argument('[build]', 'Build number or ID'),
    show,
  );
  handle(withConfirmFlags(named('rm', 'Delete a build definition and its builds; images are kept')), remove);
  handle(withWebhookFlags(named('webhook', "Show a definition's webhook and its latest deliveries")), webhook);
}

const create: Handler<DefinitionFlags> = async (session, flags, [name = '']) => {
  const params = parseDefinition(name);
  const body = applyFlags(name, flags);
  const api = await session.api();
  if ((await api.find('getBuildDefinition', { params })).item !== undefined)
    throw new CliError(exitCodes.conflict, `build definition ${name} already exists`, {
      next: `shoal build update ${name}`,
    });
  reportSaved(session, await api.call('putBuildDefinition', { params, body }));
};

const update: Handler<DefinitionFlags> = async (session, flags, [name = '']) => {
  const params = parseDefinition(name);
  const api = await session.api();
  const { body: before, etag: ifMatch } = await api.send('getBuildDefinition', { params });
  const body = applyFlags(name, flags, before.spec);
  reportSaved(session, await api.call('putBuildDefinition', { params, body, ifMatch }), deployKeyOf(before));
};

function reportSaved(session: Session, definition: BuildDefinition, knownKey?: string): void {
  const name = `${definition.stack}/${definition.name}`;
  session.done(`build definition ${name} saved (revision ${definition.revision})`, definition);
  const key = deployKeyOf(definition);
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
      { title: 'REFS', cell: ({ spec }) => refPatterns(spec) },
      { title: 'REPOSITORY', cell: ({ spec }) => spec.repository },
      { title: 'DEPLOYS TO', cell: ({ spec }) => deployedApps(spec.deploy).join(', ') },
      { title: 'LAST BUILD', cell: (each) => latest(each)?.state, isState: true },
      { title: 'AGE', cell: (each) => formatAge(latest(each)?.createdAt, Date.now()), isNumber: true },
    ],
    definitions,
    nameOf,
    'no build definitions; to create one: shoal build create STACK/NAME --git URL',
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

const webhook: Handler<WebhookFlags> = async (session, flags, [name = '']) => {
  const params = parseDefinition(name);
  const api = await session.api();
  if (flags.disable) {
    await api.call('deleteBuildWebhook', { params });
    return session.done(`webhook of ${name} disabled`);
  }
  const origin = await publicUrl(api);
  const hook = await api.call(flags.enable ? 'setBuildWebhook' : 'getBuildWebhook', { params });
  printWebhook(session, hook, origin ?? '', `shoal build webhook ${name}`);
};
