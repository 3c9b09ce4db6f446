import type { Command } from 'commander';
import { usageError } from '../../cli-error.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { readText } from '../../local-file.ts';
import type { Session } from '../../session.ts';

const FILE_BYTES_MAX = 16 * 1024;

export const sshKeyCommands: CommandModule = {
  parent: 'user',
  add: addSshKey,
  listings: [{ command: 'user ssh-key ls', collections: ['ssh-keys'] }],
};

function addSshKey(parent: Command, handle: Handle): void {
  const key = parent.command('ssh-key').description('Manage the keys for SSH into containers');
  handle(
    key
      .command('add')
      .description('Register a public key that signs in as you')
      .argument('<file>', 'Public key file, such as ~/.ssh/id_ed25519.pub, or - for stdin')
      .option('--name <name>', "Name of the key (default: the key's comment)"),
    addKey,
  );
  handle(key.command('ls').description('List your keys; a mesh admin sees all'), listKeys);
  handle(withConfirmFlags(key.command('rm <id>').description('Revoke a key and close its connections')), revokeKey);
  const host = key.command('host').description('Print the host key that all hosts present');
  handle(withConfirmFlags(host.option('--rotate', 'Replace it first')), showHostKey);
}

async function addKey(session: Session, { name }: { readonly name?: string }, args: readonly string[]): Promise<void> {
  const publicKey = await readText(session.io.in, positionals(args)[0], FILE_BYTES_MAX);
  if (/PRIVATE KEY|^PuTTY/.test(publicKey)) throw usageError('this is a private key; pass the .pub file instead');
  const api = await session.api();
  const key = await api.call('addSshKey', { body: { publicKey, name } });
  session.done(`SSH key ${key.name} added for ${key.owner} (${key.fingerprint})`, key);
  session.suggest('ssh -p 7423 STACK/APP/0@HOST');
}

async function listKeys(session: Session): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'ID', cell: ({ id }) => id },
      { title: 'NAME', cell: ({ name }) => name },
      { title: 'OWNER', cell: ({ owner }) => owner },
      { title: 'FINGERPRINT', cell: ({ fingerprint }) => fingerprint },
    ],
    await api.list('listSshKeys'),
    ({ id }) => id,
    'no SSH keys',
  );
}

async function revokeKey(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [sshKey] = positionals(args);
  await confirm(session, flags, sshKey, 'This revokes the key and closes its connections.');
  const api = await session.api();
  await api.call('revokeSshKey', { params: { sshKey } });
  session.done(`SSH key ${sshKey} revoked`);
}

async function showHostKey(session: Session, flags: ConfirmFlags & { readonly rotate?: boolean }): Promise<void> {
  if (flags.rotate)
    await confirm(session, flags, 'rotate', 'SSH clients cannot connect until they update known_hosts.');
  const api = await session.api();
  const key = await (flags.rotate ? api.call('rotateSshHostKey', { body: {} }) : api.call('getSshHostKey'));
  if (session.options.json !== true) session.print(key.publicKey);
  session.done(`fingerprint: ${key.fingerprint}`, key);
}
