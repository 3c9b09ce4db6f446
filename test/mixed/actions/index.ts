import type { Action } from './action.ts';
import { adoptionActions } from './adoptions.ts';
import { applyActions } from './apply.ts';
import { appActions } from './apps.ts';
import { backupActions } from './backups.ts';
import { buildActions } from './builds.ts';
import { databaseActions } from './databases.ts';
import { grantActions } from './grants.ts';
import { hostActions } from './hosts.ts';
import { renameActions } from './renames.ts';
import { resourceActions } from './resources.ts';
import { sourceActions } from './sources.ts';
import { teamActions } from './teams.ts';
import { tokenActions } from './tokens.ts';
import { volumeActions } from './volumes.ts';

/** Everything that the users do, by subject. Openings run in this order. */
export const actionGroups: Readonly<Record<string, Readonly<Record<string, Action>>>> = {
  grants: grantActions,
  adoptions: adoptionActions,
  sources: sourceActions,
  apps: appActions,
  builds: buildActions,
  volumes: volumeActions,
  databases: databaseActions,
  backups: backupActions,
  teams: teamActions,
  tokens: tokenActions,
  hosts: hostActions,
  resources: resourceActions,
  renames: renameActions,
  apply: applyActions,
};

/** The same, by name. */
export const actions: Readonly<Record<string, Action>> = Object.assign({}, ...Object.values(actionGroups));
