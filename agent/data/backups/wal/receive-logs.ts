import Type from 'typebox';
import type { HostId } from '../../../../protocol/ids.ts';
import { defaultBackups } from '../../../../protocol/schemas/data/backups/default-backups.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import { staleReason } from '../../../../protocol/workloads/container-status.ts';
import { ownerRecords } from '../../../foundation/access/records.ts';
import { resourceRecords } from '../../../foundation/catalog/core/resource-records.ts';
import { stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import { CatalogRecords } from '../../../foundation/catalog/record-body.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import { watch } from '../../../foundation/lib/controllers/controller.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import { stewardOf } from '../../../foundation/mesh/core/rendezvous.ts';
import { defineCall } from '../../../foundation/mesh/define-call.ts';
import { union } from '../../../stacks/deploys/core/inventory.ts';
import { allowedHostsOf } from '../../../storage/archives/core/allowed-hosts.ts';
import { currentCopy } from '../../../storage/volumes/core/copies.ts';
import { fitsContents, listDatabases, readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { drain } from '../../databases/byte-streams.ts';
import type { Server } from '../../databases/container-tasks.ts';
import type { DatabaseId } from '../../databases/core/databases.ts';
import { deployedVersionOf } from '../../databases/core/databases.ts';
import { readyContainerOf } from '../../databases/server-of.ts';
import { watchDatabases } from '../../databases/watch-databases.ts';
import { scheduleRecords } from '../schedules/records.ts';
import { pieceKeyOf, walArchiveOf, walPiecesOf, whyNotArchived } from './core/chains.ts';
import type { WalDeps } from './deps.ts';
import { LogReceiver } from './log-receiver.ts';
import { walArchiveRecords } from './records.ts';
import { dropSlotCommand } from './scripts.ts';

const MiB = 1024 ** 2;
/** The size at which a tail is stored. The tails of one host share `total`. */
const TAIL_BYTES = { min: MiB, max: 16 * MiB, total: 64 * MiB };
const DROP_SLOT_MS = 30_000;

const flushCall = defineCall('wal.flush', {
  request: Type.Object({ stack: Name, name: Name }),
  response: Type.Object({ known: CatalogRecords }),
  timeoutMs: 30_000,
  isEndedByHostLoss: true,
});

/** The keys of both controllers are `STACK/DATABASE`. */
export function databaseOfKey(key: string): DatabaseId {
  const [stack = '', name = ''] = key.split('/');
  return { stack, name };
}

/** Lists the PostgreSQL databases, and the archives that have outlasted theirs. */
export const archiveKeysOf = ({ records }: WalDeps): string[] =>
  union(
    listDatabases(records).flatMap(({ engine, stack, name }) => (engine === 'postgres' ? `${stack}/${name}` : [])),
    records.listReadable(walArchiveRecords.prefix()).map(({ value }) => `${value.stack}/${value.database}`),
  );

/** Returns the member that archives a database. It is neither the server's host nor draining, unless no other may keep the stack's backups. */
export function archiverOf(deps: WalDeps, id: DatabaseId): HostId | undefined {
  const { records, view } = deps;
  const volume = readDatabase(records, id.stack, id.name)?.volume ?? '';
  const { hostId } = readyContainerOf(deps, id) ?? currentCopy(records, id.stack, volume) ?? {};
  const allowed = allowedHostsOf(records, id.stack).filter((each) => view.aliveIds().includes(each));
  const key = `${stackIdOf(records, id.stack)}/${id.name}`;
  const others = allowed.filter((each) => each !== hostId);
  const staying = others.filter((each) => !view.isDraining(each));
  return stewardOf(key, staying) ?? stewardOf(key, others) ?? allowed[0] ?? view.stewardOf(key);
}

/** Checks whether the last chain of a database is that of its running server, and keeps up with it. */
export function isChainOngoing(deps: WalDeps, id: DatabaseId): boolean {
  const { chains, failures } = walArchiveOf(deps.records, id);
  const containerId = chains.at(-1)?.source?.containerId;
  return (
    containerId !== undefined &&
    containerId === readyContainerOf(deps, id)?.id &&
    !failures.some(({ work }) => work === 'read')
  );
}

/** Has the receiver of a database store its tail. If that fails, the catalog still says truly how far the archive reaches. */
export async function flushLog(deps: WalDeps, { stack, name }: DatabaseId, signal: AbortSignal): Promise<void> {
  const { calls, steward, log, hostId } = deps;
  try {
    const { known } = await calls.call(
      archiverOf(deps, { stack, name }) ?? hostId,
      flushCall,
      { stack, name },
      { signal },
    );
    await steward.merge(known);
  } catch (error) {
    signal.throwIfAborted();
    log.warn({ error, stack, database: name }, 'cannot store the end of a log');
  }
}

/** Runs a receiver for each database that this member archives, and drops the slots that no receiver advances. */
export function receiveLogs(deps: WalDeps, stopped: AbortSignal): void {
  const { records, catalog, view, hostChanges, access } = deps;
  const receivers = new Map<string, LogReceiver>();
  /** The containers of each database whose slot has been dropped. */
  const withoutSlot = new Map<string, string[]>();
  const tailBytes = () => Math.max(TAIL_BYTES.min, Math.min(TAIL_BYTES.max, TAIL_BYTES.total / receivers.size));
  const keys = () => union(archiveKeysOf(deps), [...receivers.keys()]);
  const asServer = ({ id, hostId, stack }: Container): Server => ({
    hostId,
    containerId: id,
    engine: 'postgres',
    tenant: access.tenantOfStack(stack),
  });

  async function dropSlots(key: string, only: 'standby' | 'any', signal: AbortSignal): Promise<void> {
    const { stack, name: app } = databaseOfKey(key);
    const others = deps.hostsApi
      .containers({ stack, app })
      .filter((each) => each.ready && !staleReason(each) && each.id !== receivers.get(key)?.server.containerId);
    for (const container of others.filter(({ id }) => !withoutSlot.get(key)?.includes(id))) {
      const limited = AbortSignal.any([signal, deadlineAfter(DROP_SLOT_MS)]);
      await drain(deps.databaseTasks.exec(asServer(container), [...dropSlotCommand, only], undefined, limited));
    }
    withoutSlot.set(
      key,
      others.map(({ id }) => id),
    );
  }

  async function reconcile(key: string, signal: AbortSignal): Promise<void> {
    const id = databaseOfKey(key);
    const database = readDatabase(records, id.stack, id.name);
    // The other side of a partition may give the database another history.
    const isMine = archiverOf(deps, id) === deps.hostId && 2 * view.aliveIds().length >= view.memberIds().length;
    const isOn = database?.engine === 'postgres' && whyNotArchived(records, database) === undefined;
    const ready = readyContainerOf(deps, id);
    const running = receivers.get(key);
    // A server still commits while it is being stopped.
    const container = ready ?? (running && deps.hostsApi.container(running.server.containerId));
    if (
      running &&
      (running.isClosing || !isMine || !isOn || container?.id !== running.server.containerId || staleReason(container))
    ) {
      await running.close();
      receivers.delete(key);
    }
    if (!isMine || database?.engine !== 'postgres') return void withoutSlot.delete(key);
    // The server of an upgrade can be known here before its copy.
    const spec = deployedVersionOf(records, id)?.version.spec;
    const isFitting = spec !== undefined && fitsContents(spec, database.volume, database);
    if (isOn && ready && isFitting && !receivers.has(key))
      receivers.set(key, new LogReceiver(deps, database, asServer(ready), tailBytes, stopped));
    if (!isOn || receivers.has(key)) await dropSlots(key, isOn ? 'standby' : 'any', signal);
  }

  deps.controllers.define({
    name: 'wal-receivers',
    watches: [
      watchRecords(catalog, [
        stackRecords,
        volumeRecords,
        scheduleRecords,
        ownerRecords,
        resourceRecords(defaultBackups),
      ]),
      watch(hostChanges.record, (_, apps) => (apps.size > 0 ? keys().filter((key) => apps.has(key)) : [])),
      watchDatabases(catalog),
      watch(hostChanges.status),
    ],
    keys,
    requires: ['synced'],
    reconcile,
    forget: (key) => void withoutSlot.delete(key),
  });
  deps.calls.serve(flushCall, async (id, { signal }) => {
    await receivers.get(`${id.stack}/${id.name}`)?.flush(signal);
    const newest = [...walPiecesOf(records, id).slice(-4).map(pieceKeyOf), walArchiveRecords.key(id.stack, id.name)];
    return { known: newest.flatMap((key) => catalog.record(key) ?? []) };
  });
}
