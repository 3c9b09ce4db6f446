import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { ownerRecords } from '../../foundation/access/records.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { databaseRecords } from '../../storage/volumes/records.ts';
import { linkRecords } from '../../traffic/network/records.ts';
import { appRecords, groupRecords } from '../../workloads/apps/records.ts';
import { link, namesOf, unlink } from './core/links.ts';

type OnLink = Omit<CommandOf<'database.unlink'>, 'kind'>;

/** Both groups have one team, so a permission in the client's group also holds in the database's. */
const onLink = {
  resource: ({ group }: OnLink): Resource => ({ type: 'group', group }),
  stewardKey: ({ group }: OnLink) => groupRecords.key(group),
  references: ({ database, ...target }: OnLink) => [
    linkRecords.key(target),
    groupRecords.key(target.group),
    groupRecords.key(database.group),
    ownerRecords.key('group', database.group),
    appRecords.key(database.group, database.name),
    databaseRecords.key(database.group, database.name),
  ],
};

export const linkCommands = [
  defineCommand('database.link', {
    ...onLink,
    action: 'database.link',
    decide: link,
    event: (command) => ({
      kind: 'database.linked',
      message: msg('links.event-linked', namesOf(command)),
      group: command.group,
    }),
  }),
  defineCommand('database.unlink', {
    ...onLink,
    action: 'database.unlink',
    decide: unlink,
    event: (command) => ({
      kind: 'database.unlinked',
      message: msg('links.event-unlinked', namesOf(command)),
      group: command.group,
    }),
  }),
];
