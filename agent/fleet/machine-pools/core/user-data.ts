/**
 * Returns the script that cloud-init runs on a new machine. It tries the join commands of several members, for some minutes,
 * because the network may not be up yet and any one member may be down.
 */
export const userDataOf = (commands: readonly string[]): string =>
  [
    '#!/bin/sh',
    'for attempt in 1 2 3 4 5 6 7 8 9 10; do',
    ...commands.map((command) => `  ${command} && exit`),
    '  sleep 15',
    'done',
    'exit 1\n',
  ].join('\n');
