import type { Command } from 'commander';
import type { Alert } from '../../../../protocol/schemas/health/alert.ts';
import type { Handle } from '../../command-module.ts';
import type { Session } from '../../session.ts';
import { printableLine } from '../../view/format.ts';

export function addAlerts(notify: Command, handle: Handle): void {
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
