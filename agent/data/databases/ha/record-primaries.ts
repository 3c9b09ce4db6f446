import type { DatabaseRecord } from '../../../../protocol/schemas/data/database.ts';
import { timestamp, type Write } from '../../../foundation/catalog/core/verdict.ts';
import { watch } from '../../../foundation/lib/controllers/controller.ts';
import { databaseWrite, readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { stewardKeyOf } from '../../../storage/volumes/records.ts';
import { fullNameOf } from '../core/databases.ts';
import type { DatabasesDeps } from '../deps.ts';
import { watchDatabases } from '../watch-databases.ts';
import { holderOf } from './core/replicas.ts';
import { haDatabasesOf } from './core/single-servers.ts';

/** Records which replica is the primary. Roles end with their containers, but a stopped database must be backed up too. */
export function recordPrimaries(deps: DatabasesDeps): void {
  const { controllers, catalog, records, hostChanges, hostsApi, steward, clock } = deps;
  const read = (fullName: string) => {
    const [stack = '', name = ''] = fullName.split('/');
    return readDatabase(records, stack, name);
  };
  const ifReplicated = (names: Iterable<string>) => [...names].filter((name) => read(name)?.ha);
  const stewardKey = (fullName: string) => stewardKeyOf(fullName.split('/')[0] ?? '');
  function writesOf(record: DatabaseRecord | undefined): Write[] {
    if (record?.ha === undefined) return [];
    const { replica, roles } =
      holderOf(hostsApi.containers({ stack: record.stack, app: record.name }), 'primary') ?? {};
    if (replica === undefined || replica === (record.ha.primary?.replica ?? 0)) return [];
    // A demoted primary keeps its claim for a few checks, and would get the role back if its successor stopped just then.
    if (roles?.some(({ name, isInDoubt }) => name === 'primary' && isInDoubt)) return [];
    const primary = { replica, since: timestamp({ nowMs: clock.nowMs() }) };
    return [databaseWrite({ ...record, ha: { ...record.ha, primary } })];
  }
  controllers.define({
    name: 'database-primaries',
    watches: [watchDatabases(catalog), watch(hostChanges.record, (_record, apps) => ifReplicated(apps))],
    keys: () => haDatabasesOf(records).map(fullNameOf),
    stewardKey,
    requires: ['synced', 'host-records', 'majority'],
    // Conversions write the record in the same queue.
    async reconcile(name) {
      if (read(name)?.ha) await steward.change(stewardKey(name), () => writesOf(read(name)));
    },
  });
}
