import Type from 'typebox';
import { AppName, Name } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';

export const PowerVerb = Type.Enum(['start', 'stop', 'restart']);
export type PowerVerb = Type.Static<typeof PowerVerb>;

const APPS_MAX = 4_096;
const apps = Type.Array(AppName, { maxItems: APPS_MAX });

export const PowerRequest = requestBody('PowerRequest', {
  apps: Type.Optional(
    Type.Array(AppName, {
      minItems: 1,
      maxItems: APPS_MAX,
      description: 'Default: all apps but jobs. A database is stopped or restarted only if it is named here.',
    }),
  ),
});
export type PowerRequest = Type.Static<typeof PowerRequest>;

export const PowerInput = Type.Object({
  /** The apps, in the order in which they are acted on. Those of one group go together. */
  groups: Type.Array(apps, { maxItems: APPS_MAX }),
  /** The databases that are left running, because the request did not name them. */
  keptDatabases: apps,
});
export type PowerInput = Type.Static<typeof PowerInput>;

const fields = { stack: Name, ...PowerInput.properties };

export const stackPowerCommands = [
  command('stack.start', fields),
  command('stack.stop', fields),
  command('stack.restart', fields),
] as const;
