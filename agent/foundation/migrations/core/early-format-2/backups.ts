import { isObject, mapField, mapItems } from '../step.ts';
import { isOldDatabase } from './databases.ts';

/**
 * Adds the user and the database name to the databases in a backup. They get those that Shoal gives a new database, because the
 * real ones are only in the backup's definition. A restore takes them from there.
 */
export const withLogins = (backup: object): object =>
  mapItems(backup, 'volumes', (volume) =>
    mapField(volume, 'database', (database) => {
      if ('user' in database || 'databaseName' in database) return database;
      const isKeyValue = ['redis', 'valkey'].includes(Reflect.get(database, 'engine'));
      return { ...database, user: isKeyValue ? 'default' : 'app', databaseName: isKeyValue ? '0' : 'app' };
    }),
  );

/** Gives the databases in a backup the logins that the old database records of a saved catalog have for their volumes. */
export function withSavedLogins<Backup extends object>(backup: Backup, saved: readonly object[]): Backup {
  const databases = saved.filter(isOldDatabase);
  return mapItems(backup, 'volumes', (volume) => {
    const { stack, name } = isObject(volume) ? volume : {};
    for (const old of databases.filter((each) => each.stack === stack)) {
      const data = [old, ...old.keptVolumes].find((each) => each.volume === name);
      if (data === undefined) continue;
      const login = { user: old.user, databaseName: data.databaseName, ...(data.pgdata && { pgdata: data.pgdata }) };
      return mapField(volume, 'database', (database) => ({ ...database, ...login }));
    }
    return volume;
  }) as Backup;
}

/** Returns the disk space that a volume needs which the mesh has as an archive, and not as a restic snapshot. */
export function diskBytesOfArchive(ref: object): number | undefined {
  return 'diskBytes' in ref && typeof ref.diskBytes === 'number' ? ref.diskBytes : undefined;
}
