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
import { accessTokens } from './token-access.ts';
import type { CreateFlags, TokenFamily, TokenRow, TokenType } from './token-family.ts';
import { joinTokens } from './token-join.ts';
import { meshTokens } from './token-mesh.ts';

interface TypesFlag {
  readonly type?: readonly TokenType[];
}

const FAMILIES = [accessTokens, meshTokens, joinTokens];
const TYPES = FAMILIES.flatMap(({ types }) => types);

const TYPES_HELP = `
Types:
  personal   Acts as you       shoal token create laptop
  robot      Acts for a team   shoal token create ci --type robot --team shop
  mesh       Has a mesh role   shoal token create prometheus --type mesh
  session    Keeps a sign-in   shoal login
  join       Adds a host       shoal host add`;

/** The types that accept a flag of `create`. All types accept the other flags. */
const FLAG_TYPES: Readonly<Record<string, readonly TokenType[]>> = {
  team: ['personal', 'robot'],
  role: ['personal', 'robot', 'mesh'],
  registryOnly: ['personal', 'robot'],
  expires: ['personal', 'robot', 'join'],
  description: ['mesh', 'join'],
  ...Object.fromEntries(joinOptions().map((flag) => [flag.attributeName(), ['join']])),
};

export const tokenCommands: CommandModule = {
  add: addToken,
  listings: [{ command: 'token ls', collections: ['tokens', 'access-tokens', 'credentials'] }],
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
    .description('Manage the tokens of people, CI jobs, monitoring and joining hosts')
    .addHelpText('after', TYPES_HELP);
  const create = token
    .command('create')
    .description('Create a token; it is shown only once')
    .argument('[name]', 'Name of the token. A join token has none, except the name of its worker')
    .addOption(
      new Option('--type <type>', 'Type of the token (default: personal with a name, join without)').choices(
        TYPES.filter((type) => type !== 'session'),
      ),
    )
    .option('--team <team>', 'Team of a robot, or the only team that a personal token can use')
    .addOption(
      new Option('--role <role>', 'Highest role (default: your own; robot: developer; mesh: guest)').choices([
        'guest',
        'developer',
        'admin',
      ]),
    )
    .option('--registry-only', 'Restrict a personal token or a robot to the registry')
    .addOption(option('--expires <duration>', 'Lifetime (default: 90d; join: 24h; mesh: unlimited)', parseDuration))
    .option('--description <text>', 'Description of a mesh or join token')
    .option('-o, --out <file>', 'Write the token to a file that only you can read')
    .addHelpText('after', TYPES_HELP);
  for (const flag of joinOptions()) create.addOption(flag.helpGroup('Options of join tokens:'));
  handle(create, createToken);
  const list = token.command('ls').description('List the tokens of all types that you may see');
  const listed = "Comma-separated types, or 'all' (default: all)";
  handle(list.addOption(option('--type <types>', listed, parseTypes)).addHelpText('after', TYPES_HELP), listTokens);
  const revoke = token.command('revoke').description('Revoke a token of any type').argument('<token-id>');
  const revoked = 'Revoke the token only if it has this type';
  handle(withConfirmFlags(revoke.addOption(option('--type <type>', revoked, parseTypes))), revokeToken);
}

/** Returns the family that has all of the types, if there is one. */
const familyOf = (types: readonly TokenType[]): TokenFamily | undefined =>
  FAMILIES.find((family) => types.every((type) => family.types.includes(type)));

async function createToken(session: Session, flags: CreateFlags, args: readonly string[]) {
  const [name] = positionals(args);
  // An empty name, as from an unset variable, must not yield a join token.
  const type = flags.type ?? (args.length === 0 ? 'join' : 'personal');
  for (const [key, types] of Object.entries(FLAG_TYPES)) {
    if (!Object.hasOwn(flags, key) || types.includes(type)) continue;
    const flag = `--${key.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)}`;
    const usage = types[0] === 'join' ? '--type join' : `NAME --type ${types[0]}`;
    throw usageError(`${flag} does not apply to a ${type} token`, `shoal token create ${usage} ${flag} ...`);
  }
  if (type !== 'join' && name === '')
    throw usageError(`a ${type} token needs a name`, `shoal token create NAME --type ${type}`);
  await familyOf([type])?.create(session, { ...flags, type }, name);
}

/** Returns the tokens of some types, without the types that the caller may not list. */
async function visibleTokens(session: Session, types: readonly TokenType[]): Promise<TokenRow[]> {
  const api = await session.api();
  const lists = FAMILIES.map((family) =>
    family.list(api).catch((error: unknown) => {
      if (hasCode(error, 'forbidden')) return [];
      throw error;
    }),
  );
  return (await Promise.all(lists)).flat().filter(({ type }) => types.includes(type));
}

async function listTokens(session: Session, flags: TypesFlag): Promise<void> {
  const types = flags.type ?? TYPES;
  const family = familyOf(types);
  if (family !== undefined) return family.print(session, types);
  const rows = await visibleTokens(session, types);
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

/** Finds a token's family by its ID. */
async function findFamily(session: Session, flags: ConfirmFlags & TypesFlag, id: string): Promise<TokenFamily> {
  const rows = await visibleTokens(session, flags.type ?? TYPES).catch((error: unknown) => {
    // A join token can be revoked without any list.
    if (flags.type === undefined) return [];
    throw error;
  });
  const found = rows.findLast((row) => row.id === id);
  if (found === undefined && flags.type !== undefined)
    throw new CliError(exitCodes.notFound, `token ${id} not found`, { next: 'shoal token ls' });
  if (found === undefined || found.type === 'join') return joinTokens;
  session.info(printable(`${id} is a ${[`${found.type} token`, found.name, found.owner].filter(Boolean).join(', ')}`));
  return familyOf([found.type]) ?? joinTokens;
}

async function revokeToken(session: Session, flags: ConfirmFlags & TypesFlag, args: readonly string[]): Promise<void> {
  const [id] = positionals(args);
  // The API checks the type only if the flag names a whole family.
  const named = FAMILIES.find(({ types }) => types.join() === flags.type?.join());
  const family = named ?? (await findFamily(session, flags, id));
  await confirm(session, flags, id, family.consequence(id));
  await family.revoke(session, id);
}
