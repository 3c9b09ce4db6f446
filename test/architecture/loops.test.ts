import { expect, it } from 'vitest';
import { codeOf, sourcesIn } from './import-graph.ts';

const PERIODIC = /clock\.every\(|setInterval\(|\b(while|for) \(.*await pause/;

/** The files that may have a periodic timer, by the reason. Other background work is a controller: see agent/foundation/lib/controllers. */
const allowed = {
  'the runtime and its clock': 'foundation/lib/controllers/controller-runtime foundation/lib/system-clock',
  "membership, gossip, auctions, a container's lifecycle and piece transfer": `foundation/mesh/libp2p/transport foundation/mesh/mesh-service
    workloads/placement/auctioneer workloads/runtime/engine-watcher images/blobs/pieces/piece-download images/blobs/swarm/ticker`,
  'a watchdog, heartbeat or lease that ends with one request': `images/blobs/private-blobs images/blobs/replication/replication
    foundation/docker/brief-pauses inspection/logs/sources/container-relays
    foundation/operations/host-tasks foundation/docker/dockerode/pull-image inspection/files/mesh-files foundation/http/event-stream images/registry/mesh-registry images/registry/server/request-context
    images/registry/upstream-images images/registry/upstream/stall-watch inspection/logs/access/access-reader inspection/ssh/container-gate inspection/terminal/bridge-socket
    data/backups/restore/restore-image
    data/backups/places/restic/restic-place storage/volumes/rsync/local-clones storage/volumes/rsync/transfer-server
    storage/volumes/workers/step-client workloads/apps/power-container`,
  'a host task that waits for a service outside the agent': 'fleet/releases/host-upgrader',
  'garbage collection, which belongs to the process': 'foundation/lib/collect-when-quiet',
  'housekeeping in the image thread': 'images/blobs/blob-store/last-use-times images/blobs/blob-store/uploads',
  'the watchdogs of the process': 'daemon/notify-systemd daemon/watchdog images/registry/thread/run-thread',
};

it('no module has a private loop', () => {
  const found = sourcesIn('agent').filter(
    (file) => !/^agent\/cli\/|-fake\.ts$/.test(file) && PERIODIC.test(codeOf(file)),
  );
  const listed = Object.values(allowed).flatMap((names) => names.split(/\s+/).map((name) => `agent/${name}.ts`));
  expect(found.sort()).toEqual(listed.sort());
});
