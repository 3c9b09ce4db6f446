import type { DatabaseRecord } from '../../../../protocol/schemas/data/database.ts';
import { SUPERVISOR_PATH } from '../ha/core/specs.ts';
import { DROP_HA_LOGIN } from '../ha/scripts.ts';
import { SET_MARIADB_PASSWORD_SH, SET_MONGODB_PASSWORD_SH, SET_POSTGRES_PASSWORD_SH } from './programs/generated.ts';

/**
 * Returns the command that sets the password in a server's data. It reads the new password and then the earlier ones, each ended by
 * a zero byte. Redis and Valkey have none, because they read theirs at each start.
 */
export function passwordCommandOf({ engine, user }: Pick<DatabaseRecord, 'engine' | 'user'>): string[] | undefined {
  const commandOf = (script: string, ...args: string[]) => ['bash', '-ec', script, 'set-password', user, ...args];
  if (engine === 'postgres') return commandOf(SET_POSTGRES_PASSWORD_SH, SUPERVISOR_PATH, DROP_HA_LOGIN);
  if (engine === 'mariadb') return commandOf(SET_MARIADB_PASSWORD_SH);
  if (engine === 'mongodb') return commandOf(SET_MONGODB_PASSWORD_SH);
  return undefined;
}
