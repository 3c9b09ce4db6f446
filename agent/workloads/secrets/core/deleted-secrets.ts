import { limits } from '../../../../protocol/limits.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { secretRecords } from '../records.ts';
import { dropVersion, versionsOf } from './secrets.ts';
import { appsBySecret } from './usage.ts';

/** What to do about one deleted secret. */
export interface Settlement {
  readonly writes: readonly Write[];
  /** The apps for which the secret is restored. Empty if it stays deleted. */
  readonly apps: readonly string[];
}

/**
 * Restores a deleted secret if an app uses it, which happens when a deploy was decided at the same time as the deletion, or across a
 * partition. Purges it once it has been deleted for `limits.deletedSecretMs`.
 */
export function settleDeleted(view: CatalogView, stack: string, name: string, nowMs: number): Settlement {
  const key = secretRecords.key(stack, name);
  const { deletedAt, ...restored } = view.get(key) ?? {};
  if (deletedAt === undefined) return { writes: [], apps: [] };
  const apps = appsBySecret(view, stack).get(name) ?? [];
  if (apps.length > 0) return { writes: [{ key, value: restored }], apps };
  if (nowMs - Date.parse(deletedAt) < limits.deletedSecretMs) return { writes: [], apps };
  return { writes: [{ key, value: undefined }, ...versionsOf(view, stack, name).map(dropVersion)], apps };
}
