import type { OperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import { compareText } from '../../lib/core/order.ts';
import { operationRecords } from '../records.ts';
import type { KeyPrefix, RecordKey } from './record-kind.ts';
import { keysUnder } from './values-under.ts';
import type { CatalogView, Write } from './verdict.ts';

/** A catalog without records. */
export const EMPTY_VIEW: CatalogView = { get: () => undefined, list: () => [], listReadable: () => [] };

/** Returns a view of the catalog as it would be after the given writes. */
export function overlay(view: CatalogView, writes: readonly Write[]): CatalogView {
  const written = new Map(writes.map(({ key, value }) => [key, value]));
  const withWrites = <T>(listed: readonly { key: RecordKey<T>; value: T }[], prefix: KeyPrefix<T>) => {
    const kept = listed.filter(({ key }) => !written.has(key));
    const added = [...written].flatMap(([key, value]) =>
      value === undefined || !key.startsWith(prefix) ? [] : [{ key: key as RecordKey<T>, value: value as T }],
    );
    return [...kept, ...added].sort((a, b) => compareText(a.key, b.key));
  };
  return {
    runningOperations:
      view.runningOperations &&
      (() => {
        const kept = view.runningOperations?.().filter(({ id }) => !written.has(operationRecords.key(id))) ?? [];
        const added = [...written].flatMap(([key, value]) => (operationRecords.owns(key) && value) || []);
        return [...kept, ...(added as OperationRecord[]).filter(({ state }) => state === 'running')];
      }),
    get: <T>(key: RecordKey<T>) => (written.has(key) ? (written.get(key) as T | undefined) : view.get(key)),
    keys: (prefix) => {
      const added = written.keys().filter((key) => key.startsWith(prefix) && written.get(key) !== undefined);
      return [...keysUnder(view, prefix).filter((key) => !written.has(key)), ...added].sort(compareText);
    },
    list: (prefix) => withWrites(view.list(prefix), prefix),
    listReadable: (prefix) => withWrites(view.listReadable(prefix), prefix),
  };
}
