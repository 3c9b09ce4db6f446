import { type Command, Option } from 'commander';
import type { ApiBody } from '../../../protocol/api-client.ts';
import { type CommandModule, type Handle, positionals } from '../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../flags/confirm.ts';
import { parseName } from '../parse/values.ts';
import { saveSecret } from '../save-secret.ts';
import type { Session } from '../session.ts';

interface CreateFlags {
  readonly role: ApiBody<'createCredential'>['role'];
  readonly description?: string;
  readonly out?: string;
}

export const credentialCommands: CommandModule = {
  add: addCredential,
  listings: [{ command: 'credential ls', collections: ['credentials'] }],
};

function addCredential(program: Command, handle: Handle): void {
  const credential = program.command('credential').description('Manage mesh-wide API tokens');
  const create = credential
    .command('create')
    .description('Create an API token; it is shown only once')
    .argument('<name>', 'Name of the user or program');
  handle(
    create
      .addOption(
        new Option('--role <role>', 'Role: a guest can view and pull images, an admin has full access')
          .choices(['guest', 'admin'])
          .default('guest'),
      )
      .option('--description <text>', 'Description of the token')
      .option('-o, --out <file>', 'Write the token to a file that only you can read'),
    createCredential,
  );
  handle(credential.command('ls').description('List credentials'), listCredentials);
  handle(
    withConfirmFlags(credential.command('revoke').description('Revoke an API token').argument('<name>')),
    revokeCredential,
  );
  handle(program.command('whoami').description('Show your name, role and teams'), whoAmI);
}

async function createCredential(session: Session, flags: CreateFlags, args: readonly string[]): Promise<void> {
  const id = parseName(positionals(args)[0], 'credential');
  const { role, description, out } = flags;
  const api = await session.api();
  const created = await api.call('createCredential', { body: { id, role, description } });
  if (out !== undefined) {
    saveSecret(session, out, created.token);
    if (session.options.json === true) session.json({ ...created, token: undefined, file: out });
    else session.info(`token for ${id} (${role}) written to ${out}`);
  } else if (session.options.json === true) session.json(created);
  else session.print(created.token);
  const addContext = `shoal context add NAME --api URL --token-file ${out ?? 'FILE'}`;
  session.suggest(out === undefined ? `save the token in a file, then run: ${addContext}` : addContext);
}

async function listCredentials(session: Session): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'CREDENTIAL', cell: ({ id }) => id },
      { title: 'ROLE', cell: ({ role }) => role },
      { title: 'CREATED', cell: ({ createdAt }) => createdAt },
      { title: 'DESCRIPTION', cell: ({ description }) => description },
    ],
    await api.list('listCredentials'),
    ({ id }) => id,
    'no credentials',
  );
}

async function revokeCredential(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [name] = positionals(args);
  await confirm(session, flags, name, `This revokes the API token of ${name} and closes the shells opened with it.`);
  const api = await session.api();
  await api.call('revokeCredential', { params: { credential: name } });
  session.done(`credential ${name} revoked`);
}

async function whoAmI(session: Session): Promise<void> {
  const api = await session.api();
  const me = await api.call('getMe');
  if (session.options.json === true) session.json(me);
  else session.lines([`${me.id} (${me.role})`, ...(me.teams ?? []).map(({ team, role }) => `team ${team}: ${role}`)]);
}
