import { type Migration, mapField, mapItems } from '../step.ts';
import { withLogins } from './backups.ts';
import { convertCopy, isOldCopy } from './copies.ts';
import { convertDatabase, isOldDatabase } from './databases.ts';
import { deletedStacks, rejoins } from './moved-records.ts';
import { convertOperation } from './operations.ts';
import { stackVolumes } from './stack-volumes.ts';

/**
 * Converts what the builds before the release 0.4.0 have stored, such as commit 2a4294e8f. They also call themselves 0.4.0 and
 * format 2, so only the shape of a value tells them apart.
 */
export const earlyFormat2: Migration = {
  recordSteps: {
    adoptedprojects: (project) =>
      mapItems(project, 'sharedNetworks', (shared) =>
        'programSettings' in shared ? shared : { ...shared, programSettings: { labels: {}, env: {} } },
      ),
    backups: withLogins,
    databases: (database, isHistory) =>
      isOldDatabase(database) && (isHistory || database.keptVolumes.length === 0)
        ? convertDatabase(database)
        : database,
    operations: convertOperation,
    volumecopies: (copy, isHistory) => (isHistory && isOldCopy(copy) ? convertCopy(copy) : copy),
    volumedeletions: (deletion) =>
      mapField(deletion, 'copy', (copy) => (isOldCopy(copy) ? convertCopy({ ...copy, expiresAt: undefined }) : copy)),
  },
  spanningSteps: [stackVolumes, deletedStacks, rejoins],
  // A manifest has the backups of stacks. The download of a stack has the fields of one.
  describeBackup: (description) => withLogins(mapItems(description, 'stacks', withLogins)),
};
