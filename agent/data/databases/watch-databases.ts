import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { Watch } from '../../foundation/lib/controllers/controller.ts';
import { copyRecords, databaseRecords } from '../../storage/volumes/records.ts';

/** Watches what `readDatabase` reads: the record of a database, and the copies of its volume. It wakes the key `STACK/NAME`. */
export function watchDatabases(catalog: Catalog): Watch {
  const records = catalogViewOf(catalog);
  return watchRecords(catalog, [databaseRecords, copyRecords], (key) => {
    const [, stack = '', name = ''] = key.split('/');
    if (databaseRecords.owns(key)) return [`${stack}/${name}`];
    const owners = records.list(databaseRecords.prefix(stack)).filter(({ value }) => value.volume === name);
    return owners.map(({ value }) => `${stack}/${value.name}`);
  });
}
