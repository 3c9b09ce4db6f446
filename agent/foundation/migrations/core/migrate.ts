import { earlyFormat2 } from './early-format-2/migration.ts';
import type { Change, Entry, Migration, Records, SpanningStep } from './step.ts';

/** Oldest first. None is ever removed. */
const migrations: readonly Migration[] = [earlyFormat2];

const recordSteps = Map.groupBy(
  migrations.flatMap((migration) => Object.entries(migration.recordSteps)),
  ([kind]) => kind,
);
const spanningSteps = migrations.flatMap((migration) => migration.spanningSteps);

/** Captures whether a key is that of a lost or deleted version, and its first segment after that. */
const KEY_START = /^((?:history\/)?(?:deleted\/)?)([^/]*)/;

/** Applies the record steps to a parsed value. A value that needs none is returned as it is. */
export function migrateValue(key: string, value: object): object {
  const [, before, kind = ''] = KEY_START.exec(key) ?? [];
  return (recordSteps.get(kind) ?? []).reduce((older, [, step]) => step(older, before !== ''), value);
}

/** Converts the parsed manifest of an off-site backup, or the description in a download. It need not be valid. */
export const migrateDescription = (description: object): object =>
  migrations.reduce((older, migration) => migration.describeBackup(older), description);

/** Only the records under these prefixes can be due for a spanning step. */
export const spannedPrefixes: readonly string[] = spanningSteps.flatMap(({ prefixes }) => prefixes);

export const isSpanned = (key: string): boolean => spannedPrefixes.some((prefix) => key.startsWith(prefix));

/** Returns the oldest spanning step for which a record is due. */
export const dueStepOf = (entry: Entry): SpanningStep | undefined =>
  spanningSteps.find((step) => step.prefixes.some((prefix) => entry.key.startsWith(prefix)) && step.isDue(entry));

/** Returns the changes with which all spanning steps convert the records of a backup. Its values have passed `migrateValue`. */
export function migrateSaved(entries: readonly Entry[], hasOwnBackup: Records['hasOwnBackup']): Change[] {
  const current = new Map(entries.map((entry) => [entry.key, entry]));
  const records: Records = {
    list: (prefix) => [...current.values()].filter(({ key }) => key.startsWith(prefix)),
    hasOwnBackup,
  };
  const changes = new Map<string, Change>();
  for (const step of spanningSteps)
    for (const entry of current.values()) {
      if (dueStepOf(entry) !== step) continue;
      for (const { key, value } of step.changesOf(entry, records)) {
        changes.set(key, { key, value });
        if (value === undefined) current.delete(key);
        else current.set(key, { key, value });
      }
    }
  return [...changes.values()];
}
