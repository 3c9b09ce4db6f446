import type { HostId } from '../../../protocol/ids.ts';
import type { Controllers, Result } from '../lib/controllers/controller.ts';
import { dueStepOf, isSpanned, spannedPrefixes } from '../migrations/core/migrate.ts';
import type { Entry, Records } from '../migrations/core/step.ts';
import type { Catalog } from './catalog.ts';
import type { KeyPrefix } from './core/record-kind.ts';
import type { Steward } from './steward.ts';

/** How long the other members leave a step to its steward, which may run a build that does not have it. */
const STEWARD_FIRST_MS = 5_000;

interface MigrationDeps {
  readonly hostId: HostId;
  readonly catalog: Catalog;
  readonly steward: Pick<Steward, 'change'>;
  readonly controllers: Controllers;
  readonly stewardOf: (key: string) => HostId | undefined;
}

/**
 * Writes the results of the migrations that span records, whenever an old record appears. Each step is one atomic write, so an agent
 * may die at any point. The writes are follow-ups, so a member that repeats a step late overrides nothing that has happened since.
 */
export function migrateCatalog({ hostId, catalog, steward, controllers, stewardOf }: MigrationDeps): void {
  const leftToSteward = new Set<string>();
  const keysUnder = (prefix: string) => catalog.keys(prefix as KeyPrefix<unknown>);

  function read(key: string): Entry | undefined {
    const record = catalog.record(key);
    return record === undefined || record.deleted ? undefined : { key, value: catalog.stackNames.valueOf(record) };
  }

  const records: Records = {
    list: (prefix) => keysUnder(prefix).flatMap((key) => read(key) ?? []),
    hasOwnBackup: () => false,
  };

  function dueOf(key: string) {
    const entry = isSpanned(key) ? read(key) : undefined;
    const step = entry && dueStepOf(entry);
    return entry && step && { stewardKey: step.stewardKeyOf(key), changes: () => step.changesOf(entry, records) };
  }

  async function reconcile(key: string): Promise<Result> {
    const stewardKey = dueOf(key)?.stewardKey;
    if (stewardKey !== undefined && stewardOf(stewardKey) !== hostId && !leftToSteward.has(key)) {
      leftToSteward.add(key);
      return { requeueAfterMs: STEWARD_FIRST_MS };
    }
    const writes = () => (dueOf(key)?.changes() ?? []).map((change) => ({ ...change, replacesUnreadable: true }));
    if (stewardKey !== undefined) await steward.change(stewardKey, writes, { areFollowUps: true });
    leftToSteward.delete(key);
  }

  controllers.define({
    name: 'migrations',
    watches: [
      (onChange) =>
        catalog.onChange((keys) => {
          if (keys.some(isSpanned)) onChange(() => keys.filter(dueOf), 'record');
        }),
    ],
    keys: () => spannedPrefixes.flatMap(keysUnder).filter(dueOf),
    requires: ['synced'],
    reconcile,
  });
}
