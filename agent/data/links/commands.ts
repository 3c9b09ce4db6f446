import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { ownerRecords } from '../../foundation/access/records.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { databaseRecords } from '../../storage/volumes/records.ts';
import { linkRecords } from '../../traffic/network/records.ts';
import { appRecords, stackRecords } from '../../workloads/apps/records.ts';
import { link, namesOf, unlink } from './core/links.ts';

type OnLink = Omit<CommandOf<'database.unlink'>, 'kind'>;

/** Both stacks have one team, so a permission in the client's stack also holds in the database's. */
const onLink = {
  resource: ({ stack }: OnLink): Resource => ({ type: 'stack', stack }),
  stewardKey: ({ stack }: OnLink) => stackRecords.key(stack),
  references: ({ database, ...target }: OnLink) => [
    linkRecords.key(target),
    stackRecords.key(target.stack),
    stackRecords.key(database.stack),
    ownerRecords.key('stack', database.stack),
    appRecords.key(database.stack, database.name),
    databaseRecords.key(database.stack, database.name),
  ],
};

export const linkCommands = [
  defineCommand('database.link', {
    ...onLink,
    decide: link,
    event: (command) => ({
      kind: 'database.linked',
      message: msg('links.event-linked', namesOf(command)),
      stack: command.stack,
    }),
  }),
  defineCommand('database.unlink', {
    ...onLink,
    decide: unlink,
    event: (command) => ({
      kind: 'database.unlinked',
      message: msg('links.event-unlinked', namesOf(command)),
      stack: command.stack,
    }),
  }),
];
