import type { Digest } from '../../../protocol/digest.ts';
import { isAlive, isDown, isSuspect, isUp } from '../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import { hostIntentRecords } from '../../foundation/hosts/records.ts';
import { Emitter } from '../../foundation/lib/emitter.ts';
import type { WithExtensions } from '../../foundation/lib/extensions.ts';
import { counter } from '../../foundation/lib/module.ts';
import { isNewRun } from '../../foundation/mesh/core/membership/liveness.ts';
import type { MeshModuleDeps, MeshServices } from '../../foundation/mesh/index.ts';
import { transfersCall } from './blob-calls.ts';
import { BlobPeers } from './blob-peers.ts';
import type { Blobs, TransferStats } from './blobs.ts';
import { blobBucket, blobOrigin, blobReferences, keptBlobs, replicaRules, workerReadRule } from './extension-points.ts';
import { HeldTickets } from './held-tickets.ts';
import { PrivateBlobs } from './private-blobs.ts';
import { hiddenBlobRecords } from './records.ts';
import { LastReplicas } from './replication/last-replicas.ts';
import { LocalBlobIndex } from './replication/local-blob-index.ts';
import { ReplicaReconciler } from './replication/replica-reconciler.ts';
import { Replication } from './replication/replication.ts';
import { UsageReporter } from './replication/usage-reporter.ts';
import { Swarm } from './swarm/swarm.ts';
import { TrackerService } from './swarm/tracker-service.ts';
import { WorkerReads } from './worker-reads.ts';

export const blobsModule = { records: [hiddenBlobRecords] };

interface BlobsModuleDeps extends WithExtensions, MeshModuleDeps, MeshServices, CatalogServices, HostsServices {
  readonly hostId: HostId;
  readonly blobs: Blobs;
  readonly hostRecordChanged: () => void;
}

const transferCounters: readonly (readonly [name: string, help: string, field: keyof TransferStats])[] = [
  ['shoal_images_uploaded_bytes_total', 'Layer bytes sent to other hosts', 'uploadedBytes'],
  ['shoal_images_downloaded_bytes_total', 'Layer bytes received from other hosts', 'downloadedBytes'],
  ['shoal_images_origin_bytes_total', 'Layer bytes fetched from upstream registries', 'originBytes'],
  ['shoal_images_wasted_bytes_total', 'Layer bytes discarded as corrupt, late or duplicate', 'wastedBytes'],
];

/** Creates peer-to-peer transfer, replication and private blobs, on top of this host's blob store. */
export function createBlobsModule(deps: BlobsModuleDeps) {
  const { blobs, catalog, calls, mesh, transport, extensions } = deps;
  const rules = () => extensions.one(replicaRules);
  const peers = new BlobPeers({ ...deps, replicaRules: rules });
  const common = {
    ...deps,
    log: deps.log.child({ part: 'images' }),
    peers,
    replicaRules: rules,
    changed: deps.hostRecordChanged,
    blobReferences: () => extensions.one(blobReferences),
    blobBucket: () => extensions.one(blobBucket),
  };
  const usage = new UsageReporter(common);
  const localIndex = new LocalBlobIndex(common);
  const pieceArrived = new Emitter<[]>();
  const records = catalogViewOf(catalog);
  const heldTickets = new HeldTickets();
  const swarm = new Swarm({
    ...common,
    records,
    heldTickets,
    send: (to, message) => transport.send(to, message),
    heldBytes: (digest) => localIndex.sizeOf(digest),
    onPiece: () => pieceArrived.emit(),
  });
  const tracker = new TrackerService({
    ...common,
    swarm,
    originOf: (repository) => extensions.one(blobOrigin)(repository),
  });
  const replication = new Replication({ ...common, localIndex, swarm });
  const privateBlobs = new PrivateBlobs({ ...common, replication, swarm, lookups: () => extensions.all(keptBlobs) });
  const replicas = new ReplicaReconciler({ ...common, localIndex, replication, privateBlobs });
  new WorkerReads({ ...common, records, localIndex, swarm, pieceArrived, rules: () => extensions.all(workerReadRule) });
  const onStored = (digest: Digest, sizeBytes: number): void => {
    localIndex.stored(digest, sizeBytes);
    swarm.stored(digest);
  };
  const onRemoved = (digest: Digest): void => {
    localIndex.removed(digest);
    swarm.removed(digest);
  };
  calls.serve(transfersCall, async () => ({
    transfers: swarm
      .transfers()
      .slice(0, 256)
      .map((transfer) => ({ ...transfer, peers: transfer.peers.map((peer) => ({ ...peer })) })),
  }));
  mesh.onSwarm((from, message) => void swarm.receive(from, message));
  catalog.onChange((keys) => {
    privateBlobs.catalogChanged(keys);
    if (keys.some(hostIntentRecords.owns)) replicas.wake();
  });
  followMembers(deps, peers, [tracker, swarm], localIndex, replicas);
  let stopListening = () => {};

  return {
    services: {
      meshBlobs: { peers, localIndex, swarm, replication, replicas, usage, pieceArrived, onRemoved, heldTickets },
      privateBlobs,
      lastReplicas: new LastReplicas({ ...common, localIndex, replication }),
    },
    metrics: transferCounters.map(([name, help, field]) =>
      counter(name, help, async () => (await blobs.stats())[field]),
    ),
    // Before the runtime starts, so that the first host record already reports the blob store.
    async init() {
      stopListening = blobs.onEvent((event) => {
        if (event.type === 'stored') return onStored(event.digest, event.sizeBytes);
        onRemoved(event.digest);
        replicas.wake();
      });
      await localIndex.start();
      await usage.sample();
    },
    stop() {
      stopListening();
      tracker.stop();
      swarm.stop();
    },
  };
}

export type BlobsServices = ReturnType<typeof createBlobsModule>['services'];

function followMembers(
  { hostChanges, meshEvents, view, blobs, log }: BlobsModuleDeps,
  peers: BlobPeers,
  transfers: readonly [TrackerService, Swarm],
  localIndex: LocalBlobIndex,
  replicas: ReplicaReconciler,
): void {
  const incarnations = new Map<HostId, number>();
  const membersChanged = (): void => {
    blobs.setMembers([...peers.members()]).catch((error: unknown) => {
      log.error({ error }, 'could not update the member list of the piece server');
    });
    for (const each of [...transfers, localIndex]) each.membersChanged();
    replicas.wake();
  };
  hostChanges.members.on((evicted) => {
    for (const hostId of evicted) for (const each of transfers) each.gone(hostId);
    membersChanged();
  });
  hostChanges.liveness.on((hostId, status, previous) => {
    if (!view.abilitiesOf(hostId).canShareBlobs) return;
    if (isDown(status)) for (const each of transfers) each.gone(hostId);
    if (isAlive(status)) {
      const before = incarnations.get(hostId);
      const incarnation = view.host(hostId)?.incarnation ?? 0;
      incarnations.set(hostId, incarnation);
      if (before !== undefined && isNewRun(before, incarnation)) localIndex.trackerRestarted(hostId);
      // A suspect that was never seen, such as a host that is still being installed, has counted as down until now.
      if (before === undefined && isSuspect(previous)) membersChanged();
    }
    if (isUp(status) !== isUp(previous)) membersChanged();
  });
  meshEvents.misjudged.on((status) => {
    // Members that declared this host dead have forgotten its blobs. Those that only suspected it have not.
    if (!isSuspect(status)) localIndex.announceAll();
  });
}
