import type { DatabaseOperation } from '../../../protocol/schemas/foundation/operation.ts';
import { formatBytes } from './format.ts';

/** Without a terminal, a load prints a line for each step of this size. */
const PROGRESS_STEP_BYTES = 64 * 2 ** 20;

export function databaseOperationTitle({ kind, stack, database, to }: DatabaseOperation): string {
  const name = `${stack}/${database}`;
  if (kind === 'database-upgrade') return `upgrade database ${name} to ${to?.image}`;
  return kind === 'database-import' ? `import into database ${name}` : `remove database ${name}`;
}

export const databaseStepKey = ({ phase, bytes, attempt }: DatabaseOperation): string =>
  `${phase} ${phase === 'loading' ? Math.floor(bytes / PROGRESS_STEP_BYTES) : attempt}`;

export function databaseStepText({ phase, bytes, to, attempt, deletedVolumes }: DatabaseOperation): string {
  return {
    preparing: `starting an empty server on volume ${to?.volume}`,
    waiting: 'waiting for the dump',
    stopping: 'disconnecting clients',
    loading: `loading the dump: ${formatBytes(bytes)} compressed`,
    switching: `switching to volume ${to?.volume}`,
    reverting: `returning to the old data${attempt ? `, attempt ${attempt + 1}` : ''}`,
    removing: deletedVolumes === undefined ? 'removing the app' : 'removing the app and its data',
  }[phase];
}
