import { type Command, Option } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { CliError, hasCode, usageError } from '../../cli-error.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { joinOptions } from '../../flags/join-token.ts';
import { option } from '../../flags/option.ts';
import { parseDuration } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { printable } from '../../view/format.ts';
import { accessTokens, createAccessToken, endOtherSessions } from './token-access.ts';
import type { CreateFlags, TokenFamily, TokenFilter, TokenRow, TokenType } from './token-family.ts';
import { invitations } from './token-invitation.ts';
import { createJoinToken, joinTokens } from './token-join.ts';

interface FilterFlags {
  readonly type?: readonly TokenType[];
  readonly user?: string;
}

type RemoveFlags = FilterFlags & ConfirmFlags & { readonly otherSessions?: boolean };

const FAMILIES = [accessTokens, invitations, joinTokens];
const TYPES = FAMILIES.flatMap(({ types }) => types);

const TYPES_HELP = `
Types:
  personal     Acts as you       shoal token create laptop
  robot        Acts for a team   shoal token create ci --type robot --team shop
               or for the mesh   shoal token create prometheus --mesh-role guest
  session      Keeps a sign-in   shoal login
  invitation   Adds a user       shoal user invite
  join         Adds a host       shoal host add`;

/** The types that accept a flag of `create`. All types accept the other flags. */
const FLAG_TYPES: Readonly<Record<string, readonly TokenType[]>> = {
  team: ['personal', 'robot'],
  role: ['personal', 'robot'],
  meshRole: ['robot'],
  registryOnly: ['personal', 'robot'],
  ...Object.fromEntries(joinOptions().map((flag) => [flag.attributeName(), ['join']])),
};

export const tokenCommands: CommandModule = {
  add: addToken,
  listings: [{ command: 'token ls', collections: ['tokens', 'access-tokens', 'invitations'] }],
};

function parseTypes(text: string): readonly TokenType[] {
  if (text === 'all') return TYPES;
  return text.split(',').map((name) => {
    const type = TYPES.find((each) => each === name);
    if (type === undefined) throw usageError(`'${name}' is not a token type; use ${TYPES.join(', ')} or all`);
    return type;
  });
}

function addToken(program: Command, handle: Handle): void {
  const token = program
    .command('token')
    .description('Manage API tokens, sessions, invitations and join tokens')
    .addHelpText('after', TYPES_HELP);
  const create = token
    .command('create')
    .description('Create a token; it is shown only once')
    .argument('[name]', 'Name of the token. A join token has none, except the name of its worker')
    .addOption(
      new Option(
        '--type <type>',
        'Type of the token (default: robot with --mesh-role, personal with a name, else join)',
      ).choices(['personal', 'robot', 'join']),
    )
    .option('--team <team>', 'Team of a robot, or the only team that a personal token can use')
    .addOption(
      new Option('--role <role>', 'Highest role (default: your own; robot: developer)').choices([
        'guest',
        'developer',
        'admin',
      ]),
    )
    .addOption(
      new Option('--mesh-role <role>', 'Mesh-wide role of a robot that has no team')
        .choices(['guest', 'admin'])
        .conflicts(['team', 'role']),
    )
    .option('--registry-only', 'Restrict a personal token or a robot to the registry')
    .addOption(
      option('--expires <duration>', 'Lifetime (default: 90d; join: 24h; --mesh-role: unlimited)', parseDuration),
    )
    .option('--description <text>', 'Description of the token')
    .option('-o, --out <file>', 'Write the token to a file that only you can read')
    .addHelpText('after', TYPES_HELP);
  for (const flag of joinOptions()) create.addOption(flag.helpGroup('Options of join tokens:'));
  handle(create, createToken);
  const withFilters = (command: Command) =>
    command
      .addOption(option('--type <types>', "Only these comma-separated types, or 'all'", parseTypes))
      .addOption(option('--user <name>', 'Only the tokens of this user', (name) => name.toLowerCase()))
      .addHelpText('after', TYPES_HELP);
  handle(withFilters(token.command('ls').description('List the tokens of all types that you may see')), listTokens);
  const remove = withFilters(token.command('rm').description('Revoke a token of any type'))
    .argument('[token-id]', 'ID of the token, or the name of a robot with a mesh role')
    .addOption(
      new Option('--other-sessions', 'End all your other sessions instead, or those of --user').conflicts('type'),
    );
  handle(withConfirmFlags(remove), removeToken);
}

const filterOf =
  ({ type: types = TYPES, user }: FilterFlags): TokenFilter =>
  (token) =>
    types.includes(token.type) && (user === undefined || token.user === user);

const familiesOf = ({ type: types = TYPES }: FilterFlags): TokenFamily[] =>
  FAMILIES.filter((family) => family.types.some((type) => types.includes(type)));

function defaultTypeOf({ meshRole }: CreateFlags, args: readonly string[]): NonNullable<CreateFlags['type']> {
  if (meshRole) return 'robot';
  // An empty name, as from an unset variable, must not yield a join token.
  return args.length === 0 ? 'join' : 'personal';
}

async function createToken(session: Session, flags: CreateFlags, args: readonly string[]) {
  const [name] = positionals(args);
  const type = flags.type ?? defaultTypeOf(flags, args);
  for (const [key, types] of Object.entries(FLAG_TYPES)) {
    if (!Object.hasOwn(flags, key) || types.includes(type)) continue;
    const flag = `--${key.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)}`;
    const usage = types[0] === 'join' ? '--type join' : `NAME --type ${types[0]}`;
    throw usageError(`${flag} does not apply to a ${type} token`, `shoal token create ${usage} ${flag} ...`);
  }
  if (type !== 'join' && name === '')
    throw usageError(`a ${type} token needs a name`, `shoal token create NAME --type ${type}`);
  await (type === 'join' ? createJoinToken : createAccessToken)(session, { ...flags, type }, name);
}

/** Returns the tokens that match, without the types that the caller may not list. */
async function visibleTokens(session: Session, flags: FilterFlags): Promise<TokenRow[]> {
  const api = await session.api();
  const lists = familiesOf(flags).map((family) =>
    family.list(api).catch((error: unknown) => {
      if (hasCode(error, 'forbidden')) return [];
      throw error;
    }),
  );
  return (await Promise.all(lists)).flat().filter(filterOf(flags));
}

async function listTokens(session: Session, flags: FilterFlags): Promise<void> {
  const [family, other] = familiesOf(flags);
  if (other === undefined) return family?.print(session, filterOf(flags));
  const rows = await visibleTokens(session, flags);
  if (session.options.json === true) return session.json(rows.map(({ item, type }) => ({ ...item, type })));
  session.table(
    [
      { title: 'TOKEN', cell: ({ id }) => id },
      { title: 'STATE', cell: ({ state }) => state, isState: true },
      { title: 'TYPE', cell: ({ type }) => type },
      { title: 'OWNER', cell: ({ owner }) => owner },
      { title: 'ROLE', cell: ({ role }) => role },
      { title: 'EXPIRES', cell: ({ expiresAt }) => expiresAt },
      { title: 'DESCRIPTION', cell: ({ name }) => name },
    ],
    rows,
    ({ id }) => id,
    'no tokens; to create one: shoal token create NAME',
  );
}

async function findToken(
  session: Session,
  flags: FilterFlags,
  typed: string,
): Promise<Omit<TokenRow, 'item' | 'state'> | undefined> {
  // A join token needs no list, so it can be revoked through a member that has not received it yet.
  if (typed.startsWith('tk_') && filterOf(flags)({ type: 'join' })) return { id: typed, type: 'join' };
  const rows = await visibleTokens(session, flags);
  return rows.find(({ id }) => id === typed) ?? rows.find(({ name, meshRole }) => meshRole && name === typed);
}

async function removeToken(session: Session, flags: RemoveFlags, [typed]: readonly string[]): Promise<void> {
  if (flags.otherSessions && typed === undefined) return endOtherSessions(session, flags.user);
  if (flags.otherSessions || typed === undefined)
    throw usageError('give either the ID of a token or --other-sessions', 'shoal token ls');
  const found = await findToken(session, flags, typed);
  const family = found && FAMILIES.find(({ types }) => types.includes(found.type));
  if (found === undefined || family === undefined)
    throw new CliError(exitCodes.notFound, `token ${typed} not found`, { next: 'shoal token ls' });
  if (found.type !== 'join')
    session.info(printable(`${typed}: ${[found.type, found.name, found.owner].filter(Boolean).join(', ')}`));
  await confirm(session, flags, typed, family.consequence(found.id));
  await family.revoke(session, found.id);
}
