import type { Affected, Watch } from '../lib/controllers/controller.ts';
import { parseHistoryKey } from '../mesh/core/records/keys.ts';
import type { Catalog } from './catalog.ts';
import type { AnyRecordKind } from './core/record-kind.ts';

/**
 * Watches the records of some kinds, including their deletion and the versions that lose a conflict.
 *
 * @param keysOf maps a record's key to the controller's keys. By default, all are affected.
 */
export const watchRecords =
  (
    catalog: Pick<Catalog, 'onChange'>,
    kinds: readonly AnyRecordKind[],
    keysOf: (key: string) => Affected = () => 'all',
  ): Watch =>
  (onChange) => {
    catalog.onChange((changed) => {
      for (const stored of changed) {
        const key = parseHistoryKey(stored)?.of ?? stored;
        if (kinds.some((kind) => kind.owns(key))) onChange(() => keysOf(key), 'record');
      }
    });
  };
