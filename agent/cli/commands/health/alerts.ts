import type { Command } from 'commander';
import type { Alert } from '../../../../protocol/schemas/health/alert.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import type { Session } from '../../session.ts';
import { printableLine } from '../../view/format.ts';
import { addSilences } from './silences.ts';

function addAlerts(notify: Command, handle: Handle): void {
  handle(notify.command('alerts').description('List the current alerts, which need no channel'), listAlerts);
}

const subjectOf = ({ stack, app, hostName }: Alert) => (app === undefined ? (stack ?? hostName) : `${stack}/${app}`);

async function listAlerts(session: Session): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'KIND', cell: ({ kind }) => kind },
      { title: 'SUBJECT', cell: (alert) => subjectOf(alert) ?? 'mesh' },
      { title: 'SILENCED UNTIL', cell: ({ silencedUntil }) => silencedUntil ?? '-' },
      { title: 'MESSAGE', cell: ({ message }) => printableLine(message) },
    ],
    await api.list('listAlerts'),
    ({ id }) => id,
    'no alerts',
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
