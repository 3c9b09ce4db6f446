import { once } from 'node:events';
import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { CliError } from '../../cli-error.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { option } from '../../flags/option.ts';
import { parseDatabase, wholeNumber } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { untilInterrupt } from '../../until-interrupt.ts';
import { execIn } from '../inspection/exec.ts';
import { listenFor } from '../inspection/port-forward.ts';

/** Adds the commands that sign in to a database, and that change its password. */
export function addAccessCommands(onDatabase: (name: string, description: string) => Command, handle: Handle): void {
  const shell = onDatabase('shell', "Open the engine's own client, signed in");
  handle(shell.argument('[arguments...]', "The client's arguments, after --"), openShell);
  const port = option('--port <port>', 'Local port (default: a free one)', wholeNumber('port', 1, 65_535));
  handle(onDatabase('connect', 'Open a local port until you press Ctrl-C, and print its URL').addOption(port), connect);
  const rotate = onDatabase('rotate-password', 'Set a new password in the server and in the apps that use it');
  handle(withConfirmFlags(withDetachFlag(rotate)), rotatePassword);
}

async function findServer(session: Session, text: string) {
  const params = parseDatabase(text);
  const { containerId, health, ...database } = await (await session.api()).call('getDatabase', { params });
  if (containerId !== undefined) return { ...database, containerId };
  throw new CliError(exitCodes.conflict, `database ${text} has no reachable container; its state is ${health}`, {
    next: `shoal db show ${text}`,
  });
}

async function openShell(session: Session, _flags: object, [text = '', ...args]: readonly string[]): Promise<void> {
  const { containerId, shellCommand } = await findServer(session, text);
  const tty = session.io.in.isTTY === true && session.io.out.isTty;
  await execIn(session, containerId, [...shellCommand, ...args], { interactive: true, tty });
}

async function connect(session: Session, flags: { readonly port?: number }, args: readonly string[]): Promise<void> {
  const [text] = positionals(args);
  const { port } = await findServer(session, text);
  const connection = await (await session.api()).call('getDatabaseConnection', { params: parseDatabase(text) });
  await untilInterrupt(session, async () => {
    const local = { address: '127.0.0.1', localPort: flags.port ?? 0, port, next: `shoal db connect ${text}` };
    const localPort = await listenFor(session, local, async () => (await findServer(session, text)).containerId);
    const url = new URL(connection.url);
    url.host = `${local.address}:${localPort}`;
    if (session.options.json === true) session.jsonLine({ url: url.href, localPort });
    else session.lines([url.href]);
    session.info(`forwarding to ${text}; press Ctrl-C to stop`);
    if (!session.signal.aborted) await once(session.signal, 'abort');
  });
}

async function rotatePassword(session: Session, flags: ConfirmFlags & DetachFlag, args: readonly string[]) {
  const [text] = positionals(args);
  const params = parseDatabase(text);
  const api = await session.api();
  const { engine, isAdopted } = await api.call('getDatabase', { params });
  const restarted = engine === 'postgres' ? 'The apps that use it' : 'The database and the apps that use it';
  const others = isAdopted ? ' Apps that have it in their own variables cannot connect until you update those.' : '';
  await confirm(session, flags, text, `The current password of ${text} stops working. ${restarted} restart.${others}`);
  await followOperation(session, flags, await api.send('rotateDatabasePassword', { params, body: {} }), '');
  if (flags.detach !== true) session.suggest(`shoal db show ${text} --url   (for clients that are not linked)`);
}
