import { Argument, type Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { capitalize, listColumnsOf } from '../../../../protocol/resources/columns.ts';
import type { AnyValues } from '../../../../protocol/resources/fields.ts';
import type { Collection, ResourceKind, ResourceTypes } from '../../../../protocol/resources/resource.ts';
import { pluralOf } from '../../../../protocol/resources/resource.ts';
import { resourceKinds } from '../../../../protocol/schemas/resource-kinds.ts';
import { CliError, usageError } from '../../cli-error.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import type { ConfirmFlags } from '../../flags/confirm.ts';
import { withConfirmFlags } from '../../flags/confirm.ts';
import { addFieldFlags } from '../../resources/field-flags.ts';
import { addAction, addSet, commandLineOf, idOf, removeItem, resourcesOf } from '../../resources/item-commands.ts';
import { cellText, printItem, printItems } from '../../resources/print-items.ts';
import type { Session } from '../../session.ts';

type Flags = AnyValues & ConfirmFlags & { readonly team?: string };

const settings = resourceKinds
  .filter(({ collection }) => collection === undefined)
  .sort((a, b) => (a.name < b.name ? -1 : 1));
const firstSentence = ({ purpose }: ResourceKind): string => purpose.replace(/\.( .*)?$/, '');

/** The commands of all resources. Those of a collection join a command of the same name, if there is one. */
export const resourceCommands: CommandModule = {
  parent: '',
  add(program, handle) {
    for (const kind of resourceKinds) if (kind.collection) addCollection(program, kind, kind.collection, handle);
    addSettings(program.command('setting').description('Show and change the settings of the mesh'), handle);
  },
  listings: resourceKinds.flatMap(({ name, collection }) =>
    collection ? { command: `${collection.command} ls`, collections: [pluralOf(name)], completes: [name] } : [],
  ),
};

const subcommand = (parent: Command, name: string): Command =>
  parent.commands.find((each) => each.name() === name) ?? parent.command(name);

function addCollection(program: Command, kind: ResourceKind, collection: Collection, handle: Handle): void {
  const group = collection.command.split(' ').reduce(subcommand, program);
  if (group.description() === '') group.description(firstSentence(kind));
  const one = `${/^[aeiou]/.test(kind.noun) ? 'an' : 'a'} ${kind.noun}`;
  const onItem = (verb: string, description = '') => {
    const about = collection.name ? `${collection.name.label}, such as ${collection.name.example}` : '';
    const command = group.command(verb).description(description).argument(`<${kind.name}>`, about);
    return collection.max.team
      ? command.option('--team <team>', 'Team that owns it (default: the mesh admins)')
      : command;
  };
  handle(group.command('ls').description(`List ${pluralOf(kind.noun)}`), async (session) =>
    printItems(session, kind, await (await resourcesOf(session)).list(kind)),
  );
  handle<Flags>(onItem('show', `Show ${one}`), async (session, flags, args) =>
    printItem(session, kind, await (await resourcesOf(session)).get(kind, idOf(kind, flags, args))),
  );
  // A module can bring its own `set`, if it has questions to ask.
  if (!group.commands.some((each) => each.name() === 'set'))
    addSet(onItem('set', `Create or update ${one}`), kind, handle);
  for (const [verb, action] of Object.entries(kind.actions ?? {})) addAction(onItem(verb), kind, verb, action, handle);
  const remove = addFieldFlags(onItem('rm', `Remove ${one}`), collection.deleteOptions ?? {});
  handle<Flags>(withConfirmFlags(remove), (session, flags, args) =>
    removeItem(session, kind, idOf(kind, flags, args), flags),
  );
}

function settingNamed([typed]: readonly string[]): ResourceKind {
  const kind = settings.find(({ name }) => name === typed);
  if (kind === undefined) throw usageError(`there is no setting '${typed}'`, 'shoal setting ls');
  return kind;
}

function addSettings(group: Command, handle: Handle): void {
  const named = (verb: string) =>
    group.command(verb).addArgument(new Argument('<setting>').choices(settings.map(({ name }) => name)));
  handle(group.command('ls').description('List the settings and their values'), listSettings);
  handle(named('show').description('Show a setting'), showSetting);
  const set = group.command('set').description('Change a setting');
  for (const kind of settings) {
    addSet(set.command(kind.name).description(firstSentence(kind)), kind, handle);
    for (const [verb, action] of Object.entries(kind.actions ?? {})) {
      const parent = subcommand(group, verb).description(`${capitalize(verb)} a setting`);
      addAction(parent.command(kind.name), kind, verb, action, handle);
    }
  }
  handle<Flags>(
    withConfirmFlags(named('rm').description('Remove a setting, or restore its defaults')),
    (session, flags, args) => removeItem(session, settingNamed(args), {}, flags),
  );
}

const readSettings = async (session: Session): Promise<Readonly<Record<string, ResourceTypes['item'] | undefined>>> =>
  (await session.api()).call('getSettings');

async function listSettings(session: Session): Promise<void> {
  const items = await readSettings(session);
  if (session.options.json === true) return session.json(items);
  const valuesOf = (kind: ResourceKind) => {
    const item = items[kind.name];
    if (item === undefined) return 'not set';
    const values = listColumnsOf(kind).flatMap((each) =>
      cellText(each, item) ? `${each.label}: ${cellText(each, item)}` : [],
    );
    return values.join('; ') || 'defaults';
  };
  const canReadMesh = (await (await session.api()).call('getMe')).role !== 'member';
  session.table(
    [
      { title: 'SETTING', cell: ({ name }) => name },
      { title: 'VALUE', cell: valuesOf },
    ],
    settings.filter(({ isPublic }) => canReadMesh || isPublic),
    ({ name }) => name,
    'only users with a role in the mesh can see its settings',
  );
}

async function showSetting(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const kind = settingNamed(args);
  const item = (await readSettings(session))[kind.name];
  if (item !== undefined) return printItem(session, kind, item);
  const { role } = await (await session.api()).call('getMe');
  if (role === 'member' && !kind.isPublic)
    throw new CliError(exitCodes.denied, `only users with a role in the mesh can see the ${kind.noun}`);
  if (session.options.json === true) return session.json(null);
  session.info(`no ${kind.noun}; to set it: ${kind.examples?.[0] ?? commandLineOf(kind, 'set')}`);
}
