import { type Command, Option } from 'commander';
import type { Token } from '../../../protocol/schemas/join-token.ts';
import { type CommandModule, type Handle, positionals } from '../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../flags/confirm.ts';
import { type TokenFlags, tokenRequestOf, withTokenFlags } from '../flags/join-token.ts';
import { saveSecret } from '../save-secret.ts';
import type { Session } from '../session.ts';

interface CreateFlags extends TokenFlags {
  readonly out?: string;
}

export const tokenCommands: CommandModule = {
  add: addToken,
  listings: [{ command: 'token ls', collections: ['tokens'] }],
};

function addToken(program: Command, handle: Handle): void {
  const token = program.command('token').description('Manage join tokens, which add hosts to the mesh');
  const create = token.command('create').description('Create a join token; it is shown only once');
  handle(
    withTokenFlags(create, '24h')
      .addOption(new Option('--name <name>', 'Name of the worker. Implies --worker').implies({ worker: true }))
      .option('-o, --out <file>', 'Write the token to a file that only you can read'),
    createToken,
  );
  handle(token.command('ls').description('List join tokens'), listTokens);
  handle(
    withConfirmFlags(token.command('revoke').description('Revoke a join token').argument('<token-id>')),
    revokeToken,
  );
}

async function createToken(session: Session, flags: CreateFlags): Promise<void> {
  const api = await session.api();
  const created = await api.call('createToken', { body: tokenRequestOf(flags) });
  if (flags.out !== undefined) {
    saveSecret(session, flags.out, created.token);
    if (session.options.json === true) session.json({ ...created, token: undefined, file: flags.out });
    else session.info(`token ${created.id} written to ${flags.out}`);
  } else if (session.options.json === true) session.json(created);
  else session.print(created.token);
  session.suggest(
    'copy the token to a file on the new host, then run there: sudo SHOAL_TOKEN_FILE=FILE ./install.sh --join',
  );
}

function stateOf(token: Token): string {
  if (token.revoked) return 'revoked';
  if (Date.parse(token.expiresAt) <= Date.now()) return 'expired';
  return token.usedBy.length >= token.maxUses ? 'used up' : 'ready';
}

async function listTokens(session: Session): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'TOKEN', cell: (token) => token.id },
      { title: 'STATE', cell: stateOf, isState: true },
      { title: 'USED', cell: (token) => `${token.usedBy.length}/${token.maxUses}`, isNumber: true },
      { title: 'EXPIRES', cell: (token) => token.expiresAt },
      { title: 'DESCRIPTION', cell: (token) => token.description },
    ],
    await api.list('listTokens'),
    (token) => token.id,
    'no join tokens; to create one: shoal token create',
  );
}

async function revokeToken(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [id] = positionals(args);
  await confirm(session, flags, id, `This revokes token ${id}. Hosts that already joined with it remain members.`);
  const api = await session.api();
  await api.call('revokeToken', { params: { token: id } });
  session.done(`token ${id} revoked`);
}
