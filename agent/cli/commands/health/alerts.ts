import type { Command } from 'commander';
import type { CommandModule, Handle } from '../../command-module.ts';
import type { Session } from '../../session.ts';
import { printProblems } from '../../view/problems.ts';
import { addSilences } from './silences.ts';

function addAlerts(notify: Command, handle: Handle): void {
  handle(notify.command('alerts').description('List the problems that channels get as alerts'), listAlerts);
}

async function listAlerts(session: Session): Promise<void> {
  const problems = await (await session.api()).list('listProblems');
  printProblems(
    session,
    problems.filter(({ severity }) => severity !== 'info'),
  );
}

/** The commands for the channels join these, from their declaration. */
export const notifyCommands: CommandModule = {
  add(program, handle) {
    const notify = program.command('notify').description('Send alerts by e-mail, to chat services or to webhooks');
    addAlerts(notify, handle);
    addSilences(notify, handle);
  },
};
