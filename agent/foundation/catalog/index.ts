import type { HostId } from '../../../protocol/ids.ts';
import type { Clock } from '../lib/clock.ts';
import type { WithExtensions } from '../lib/extensions.ts';
import type { Log } from '../lib/log.ts';
import { counter, gauge } from '../lib/module.ts';
import { Calls, type CallsDeps } from '../mesh/calls.ts';
import type { MeshServices } from '../mesh/index.ts';
import type { Transport } from '../mesh/transport.ts';
import type { CatalogApi } from './api.ts';
import { CommandRunner, type CommandRunnerDeps } from './command-runner.ts';
import { CommandService } from './command-service.ts';
import type { CommandTable } from './core/command.ts';
import type { AnyRecordKind } from './core/record-kind.ts';
import { canKeepDeleted, commandSender, extraWrites, shareGuard, writeGuard } from './extension-points.ts';
import { createHasSeenAllWrites } from './has-seen-all-writes.ts';
import { LocalCatalog } from './local-catalog.ts';
import { idempotencyRecords, operationRecords, retrySlotRecords } from './records.ts';
import { Replicator } from './replicator.ts';
import { SecretCipher } from './secret-cipher.ts';
import { Steward } from './steward.ts';
import { Watchers } from './watchers.ts';

export const catalogModule = { records: [operationRecords, idempotencyRecords, retrySlotRecords] };

/** What the catalog needs to know about the members of the mesh. The `hosts` module provides it. */
interface Membership {
  memberIds(): readonly HostId[];
  aliveIds(): readonly HostId[];
  stewardOf(key: string): HostId | undefined;
  isEvicted(hostId: HostId): boolean;
  isWorker(hostId: HostId): boolean;
  nameOf(hostId: HostId): string;
  zoneOf(hostId: HostId): string;
  /** Returns the other live members, in the order in which they should be asked to store a second copy. */
  replicationTargets(self: HostId): readonly HostId[];
}

export interface CatalogModuleDeps
  extends MeshServices,
    WithExtensions,
    Pick<CommandRunnerDeps, 'name' | 'authorize' | 'recordEvent'> {
  readonly transport: Transport;
  readonly isWorkerHost?: boolean | undefined;
  readonly clock: Clock;
  readonly log: Log;
  /** Encrypts secrets in the catalog. Undefined on a host that did not receive one. */
  readonly meshKey: Uint8Array | undefined;
  readonly recordKinds: readonly AnyRecordKind[];
  readonly commandTable: CommandTable;
  /** Not called before the agent starts, because the `hosts` module is created later. */
  readonly membership: () => Membership;
  readonly watchHostLoss: CallsDeps['watchHostLoss'];
}

/** Creates the typed catalog and the path that commands take to their stewards. */
export function createCatalogModule(deps: CatalogModuleDeps) {
  const { mesh, meshEvents, transport, clock, log, membership, extensions } = deps;
  const catalog = new LocalCatalog({
    ...deps,
    clock: mesh.catalogClock,
    extraWrites: (writes) => extensions.all(extraWrites).flatMap((extend) => extend(writes)),
    canKeepDeleted: (copies) => extensions.one(canKeepDeleted)(copies),
  });
  const watchers = new Watchers(clock, log);
  const isEvicted = () => membership().isEvicted(transport.hostId);
  /** Whether this member has a catalog to work with. Before a destructive step, also check `mesh.isCaughtUp`. */
  const isReady = () => mesh.hasCaughtUpOnce() && !isEvicted();
  const hostName = (hostId: HostId) => membership().nameOf(hostId);
  const isFar = (hostId: HostId) => membership().zoneOf(hostId) !== membership().zoneOf(transport.hostId);
  const calls = new Calls({
    ...deps,
    transport: deps.relay,
    hostName,
    isFar,
    isWorker: (hostId) => membership().isWorker(hostId),
  });
  const replicator = new Replicator({
    calls,
    catalog,
    others: () => membership().replicationTargets(transport.hostId),
    log,
  });
  const steward = new Steward({
    ...deps,
    catalog,
    replicator,
    isReady: () => isReady() && mesh.isCaughtUp(),
    whenCaughtUp: () => mesh.whenCaughtUp(),
    guard: () => extensions.one(writeGuard),
    shares: () => extensions.one(shareGuard),
  });
  const commands = new CommandService({
    ...deps,
    calls,
    catalog,
    steward,
    sender: () => extensions.one(commandSender),
    isCutOff: () => membership().memberIds().length > 1 && membership().aliveIds().length <= 1,
    isOutdated: () => deps.mesh.servesOutdatedCatalog(),
    view: { aliveIds: () => membership().aliveIds(), stewardOf: (key) => membership().stewardOf(key) },
  });
  const runner = new CommandRunner({
    ...deps,
    commands,
    isEvicted,
    isDiskFailing: () => mesh.isDiskFailing(),
    hostName,
  });
  const hasSeenAllWrites = createHasSeenAllWrites({ ...deps, calls });
  const cipher = new SecretCipher(deps.meshKey);
  const api: CatalogApi = {
    run: (command, context) => runner.run(command, context),
    watch: (onChange) => watchers.watch(onChange),
  };

  meshEvents.catalogChanged.on((storedKeys) => {
    const keys = catalog.changed(storedKeys);
    const changedKinds = deps.recordKinds.filter((kind) => keys.some((key) => kind.owns(key)));
    for (const topic of changedKinds.flatMap(({ topics }) => topics)) watchers.touch(topic);
  });

  return {
    services: { catalog, calls, steward, commands, runner, watchers, isReady, hasSeenAllWrites, cipher },
    api,
    metrics: [
      gauge('shoal_catalog_records', 'Catalog records on this member, including tombstones', () => catalog.size),
      gauge('shoal_catalog_fullness_ratio', 'How full the catalog is. At 1, new images and versions are refused', () =>
        catalog.fullness(),
      ),
      counter(
        'shoal_catalog_unreadable_total',
        'Catalog records that were found to be unreadable',
        () => catalog.unreadableTotal,
      ),
    ],
    stop: () => watchers.stop(),
  };
}

export type CatalogServices = ReturnType<typeof createCatalogModule>['services'];
