import { msg } from '../../../../protocol/messages/message.ts';
import type { NameChange, NameProblem } from './core/plan-changes.ts';
import { ProviderError } from './dns-provider.ts';

/** Cloudflare's free plan takes 200 records in a batch, and a DNS message has at most 64 KiB. */
const BATCH_RECORDS_MAX = 50;

/**
 * Applies changes in batches, and returns the names that the provider has refused. A refused batch is repeated name by name.
 *
 * @throws ProviderError if the whole zone fails
 */
export async function applyChanges(
  changes: readonly NameChange[],
  apply: (batch: readonly NameChange[]) => Promise<void>,
): Promise<NameProblem[]> {
  const refused: NameProblem[] = [];
  const attempt = async (batch: readonly NameChange[]): Promise<void> => {
    try {
      await apply(batch);
    } catch (error) {
      if (!(error instanceof ProviderError && error.code === 'conflict')) throw error;
      for (const { name, ...change } of batch) {
        if (batch.length > 1) await attempt([{ name, ...change }]);
        else refused.push({ name, reason: msg('dns-sync.name-refused', { name, reason: error.codedMessage }) });
      }
    }
  };
  let records = 0;
  const batches = Map.groupBy(changes, ({ add, remove }) => {
    records += add.length + remove.length;
    return Math.floor(records / BATCH_RECORDS_MAX);
  });
  for (const batch of batches.values()) await attempt(batch);
  return refused;
}
