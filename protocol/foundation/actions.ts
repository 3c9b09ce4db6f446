import type { ResourceKind } from '../resources/resource.ts';
import { type CommandKind, commandKinds } from '../schemas/commands.ts';

/** Actions that need permission but are not commands of the API. */
const plainActions = [
  'read',
  'config.read',
  'build-log.read',
  'image.pull',
  'shell.open',
  'backup.export',
  'audit.read',
  'audit.verify',
  'operation.retry',
  'record.read',
  'record.delete',
  'setting.delete',
] as const;

/** Something that an actor can be allowed to do. Every command kind is an action. */
export type AccessAction = (typeof plainActions)[number] | CommandKind;

export const accessActions: readonly AccessAction[] = [...plainActions, ...commandKinds];

/** Returns the command that changes or deletes an item of a kind of resource. */
export const actionOf = ({ name }: ResourceKind, verb: 'put' | 'delete'): CommandKind =>
  `${name}.${verb}` as CommandKind;
