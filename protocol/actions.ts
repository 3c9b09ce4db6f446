import { type CommandKind, commandKinds } from './schemas/commands.ts';

/** Actions that need permission but are not commands of the API. */
const plainActions = [
  'read',
  'config.read',
  'image.pull',
  'shell.open',
  'backup.export',
  'audit.read',
  'audit.verify',
  'snapshot.export',
  'operation.retry',
] as const;

/** Something that an actor can be allowed to do. Every command kind is an action. */
export type AccessAction = (typeof plainActions)[number] | CommandKind;

export const accessActions: readonly AccessAction[] = [...plainActions, ...commandKinds];
