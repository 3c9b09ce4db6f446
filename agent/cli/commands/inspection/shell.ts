import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { ShellSession } from '../../../../protocol/schemas/inspection/shell.ts';
import { CliError } from '../../cli-error.ts';
import type { Api } from '../../client/api.ts';
import { APP_OR_CONTAINER, runningContainers } from '../../client/resolve-container.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import type { Session } from '../../session.ts';
import { Terminal } from '../../terminal.ts';
import { formatAge } from '../../view/format.ts';

export const shellCommands: CommandModule = { parent: 'container', add: addShell };

function addShell(parent: Command, handle: Handle): void {
  const shell = parent.command('shell').description("Manage shell sessions opened with 'shoal exec'");
  const subcommand = (name: string, description: string) =>
    shell.command(name).description(description).argument('<app-or-container>', APP_OR_CONTAINER);
  handle(subcommand('ls', 'List shells, including those that ended within the past minute'), listShells);
  handle(
    subcommand('attach', 'Attach to a shell, sharing it with other viewers; press Ctrl-\\ to detach').argument(
      '<shell>',
    ),
    attachShell,
  );
  handle(subcommand('rm', 'Close a shell and end its process').argument('<shell>'), endShell);
}

async function shellsOf(api: Api, target: string): Promise<readonly ShellSession[]> {
  const containers = await runningContainers(api, target);
  const lists = containers.map((container) => api.list('listShells', { params: { container } }));
  return (await Promise.all(lists)).flat();
}

async function find(api: Api, args: readonly string[]): Promise<ShellSession> {
  const [target, id] = positionals(args);
  const found = (await shellsOf(api, target)).find((shell) => shell.id === id);
  if (found !== undefined) return found;
  throw new CliError(exitCodes.notFound, `shell ${id} not found in ${target}`, {
    next: `shoal container shell ls ${target}`,
  });
}

async function listShells(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const nowMs = Date.now();
  session.table(
    [
      { title: 'SHELL', cell: ({ id }) => id },
      { title: 'CONTAINER', cell: ({ container }) => container },
      { title: 'COMMAND', cell: ({ command }) => command.join(' ').slice(0, 60) },
      { title: 'OPENED BY', cell: ({ openedBy }) => openedBy },
      { title: 'AGE', cell: ({ openedAt }) => formatAge(openedAt, nowMs), isNumber: true },
      { title: 'VIEWERS', cell: ({ viewers }) => viewers, isNumber: true },
      { title: 'STATE', cell: ({ state }) => state, isState: true },
      { title: 'EXIT', cell: ({ exitCode }) => exitCode, isNumber: true },
    ],
    await shellsOf(await session.api(), positionals(args)[0]),
    ({ id }) => id,
    'no open shells',
  );
}

async function attachShell(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const api = await session.api();
  const { id, containerId, tty } = await find(api, args);
  const params = { container: containerId, session: id };
  const ticket = await api.call('createShellTicket', { params, isSafeToRetry: true });
  // A shell without a TTY takes input only from the client that opened it, so attaching to it is read-only.
  const interactive = tty && session.io.in.isTTY === true;
  if (interactive) session.info('press Ctrl-\\ to detach and leave the shell running');
  session.exitCode = await new Terminal(session, api, containerId, { interactive, tty: true, canDetach: true }).run(
    ticket,
  );
}

async function endShell(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const api = await session.api();
  const { id, containerId } = await find(api, args);
  await api.call('closeShell', { params: { container: containerId, session: id } });
  session.done(`shell ${id} ended`);
}
