import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import { watch } from '../../../foundation/lib/controllers/controller.ts';
import { KeyedQueue } from '../../../foundation/lib/keyed-queue.ts';
import { readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { databaseRecords, stewardKeyOf } from '../../../storage/volumes/records.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { versionsOf } from '../../../workloads/secrets/core/secrets.ts';
import { secretVersionRecords } from '../../../workloads/secrets/records.ts';
import { askServer } from '../ask-server.ts';
import { fullNameOf } from '../core/databases.ts';
import type { DatabasesDeps } from '../deps.ts';
import { readyContainerOf, serverOf } from '../server-of.ts';
import { passwordCommandOf } from './scripts.ts';

/** mongosh takes seconds to start, once for each password that it tries. */
const TIMEOUT_MS = 60_000;

/**
 * Makes the password of each server follow its secret. It is set again after every start, because the data may then be from another
 * time: that of a backup, a standby or an old copy.
 */
export class ServerPasswords {
  readonly #deps: DatabasesDeps;
  /** The run of a container and the version of the secret that it last got, by `stack/name`. */
  readonly #applied = new Map<string, string>();
  /** An earlier password must not overtake a later one. */
  readonly #queue = new KeyedQueue(4);

  constructor(deps: DatabasesDeps) {
    this.#deps = deps;
    const { controllers, catalog, records, hostChanges, view } = deps;
    const keysUnder = (prefix = databaseRecords.prefix()) =>
      records.listReadable(prefix).map(({ value }) => fullNameOf(value));
    const databasesAmong = (apps: Iterable<string>) => [...apps].filter((key) => this.#recordOf(key));
    controllers.define({
      name: 'database-passwords',
      watches: [
        watchRecords(catalog, [databaseRecords, secretVersionRecords], (key) =>
          keysUnder(databaseRecords.prefix(key.split('/')[1] ?? '')),
        ),
        watch(hostChanges.record, (_record, apps) => databasesAmong(apps)),
        watch(hostChanges.status, (hostId) => databasesAmong(view.appsOn(hostId))),
      ],
      keys: () => keysUnder(),
      stewardKey: (key) => stewardKeyOf(key.split('/')[0] ?? ''),
      requires: ['synced'],
      concurrency: 4,
      reconcile: async (key) => void (await this.apply(key)),
      forget: (key) => this.#applied.delete(key),
    });
  }

  /**
   * Gives a server the current value of its secret. Returns false if no server is ready.
   *
   * @param isForced also sets a password that the server should have already
   */
  apply(key: string, isForced = false): Promise<boolean> {
    return this.#queue.run(key, async () => {
      const deps = this.#deps;
      const record = this.#recordOf(key);
      const before = this.#applied.get(key);
      this.#applied.delete(key);
      const server = record && serverOf(deps, record, { id: 'shoal', role: 'admin' });
      if (record === undefined || server === undefined) return false;
      const versions = versionsOf(deps.records, record.stack, record.passwordSecret).toReversed();
      const state = [server.containerId, readyContainerOf(deps, record)?.startedAt, versions[0]?.id].join();
      const command = passwordCommandOf(record);
      // Only PostgreSQL lets Shoal in without knowing the password that its data has.
      const canRepair = versions.length > (record.engine === 'postgres' ? 0 : 1);
      if (command && (isForced || (canRepair && state !== before))) {
        const input = Buffer.concat(versions.flatMap((each) => [deps.secretValues.decrypt(each), Buffer.of(0)]));
        await askServer(deps, server, command, { input, timeoutMs: TIMEOUT_MS });
      }
      this.#applied.set(key, state);
      return true;
    });
  }

  /** Refuses a new value for the secret of a deployed database, which its clients would not get. @throws ShoalError conflict */
  checkSecret({ stack, secret: name, encrypted }: CommandOf<'secret.set'>): void {
    const { records, secretValues } = this.#deps;
    const record = records
      .list(databaseRecords.prefix(stack))
      .find(({ value }) => value.passwordSecret === name)?.value;
    if (record === undefined || readApp(records, stack, record.name) === undefined) return;
    if (encrypted && secretValues.hasValue(stack, name, secretValues.decrypt({ stack, name, encrypted }))) return;
    throw new ShoalError('conflict', msg('databases.password-managed', { database: fullNameOf(record) }));
  }

  #recordOf(key: string) {
    const [stack = '', name = ''] = key.split('/');
    return readDatabase(this.#deps.records, stack, name);
  }
}
