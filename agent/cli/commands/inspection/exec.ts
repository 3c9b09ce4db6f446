import type { Command } from 'commander';
import { usageError } from '../../cli-error.ts';
import { APP_OR_CONTAINER, runningContainers } from '../../client/resolve-container.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import type { Session } from '../../session.ts';
import { Terminal } from '../../terminal.ts';

interface ExecFlags {
  readonly interactive?: boolean;
  readonly tty?: boolean;
  readonly container?: string;
  readonly user?: string;
}

export const execCommands: CommandModule = { add: addExec };

function addExec(program: Command, handle: Handle): void {
  handle(
    program
      .command('exec')
      .description("Run a command in a container and exit with the command's exit code")
      .argument('<app-or-container>', APP_OR_CONTAINER)
      .argument('[command...]', 'Command and its arguments (default: a shell)')
      .option('-c, --container <name>', 'Run it in a sidecar or init container instead of the main container')
      .option('-i, --interactive', 'Pass stdin to the command')
      .option('-t, --tty', 'Allocate a pseudo-TTY')
      .option('-u, --user <user>', 'User name, UID or UID:GID to run as'),
    exec,
  );
}

async function exec(session: Session, flags: ExecFlags, args: readonly string[]): Promise<void> {
  const [target = '', ...command] = args;
  if (flags.tty === true && flags.interactive === true && session.io.in.isTTY !== true) {
    throw usageError('standard input is not a terminal; run the command without -t');
  }
  const [container] = await runningContainers(await session.api(), target);
  await execIn(session, container, command, flags);
}

/** Runs a command in a container, connected to this terminal, and takes over its exit code. */
export async function execIn(session: Session, container: string, command: string[], flags: ExecFlags): Promise<void> {
  const { out } = session.io;
  const tty = flags.tty === true;
  const api = await session.api();
  const body = {
    tty,
    ...(command.length === 0 ? {} : { command }),
    container: flags.container,
    user: flags.user,
    ...(tty ? { cols: out.columns(), rows: out.rows() } : {}),
  };
  const ticket = await api.call('openShell', { params: { container }, body });
  // A TTY passes Ctrl-C to the command. Without one, the command would keep running unless the shell is closed.
  const release = session.io.onInterrupt(() => {
    void api.call('closeShell', { params: { container, session: ticket.sessionId } }).catch(() => {});
  });
  session.exitCode = await new Terminal(session, api, container, flags).run(ticket).finally(release);
}
