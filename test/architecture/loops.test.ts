import { expect, it } from 'vitest';
import { codeOf, sourcesIn } from './import-graph.ts';

const PERIODIC = /clock\.every\(|setInterval\(|\b(while|for) \(.*await pause/;

/** The files that may have a periodic timer, by the reason. Other background work is a controller: see agent/foundation/lib/controllers. */
const allowed = {
  'the runtime and its clock': 'lib/controllers/controller-runtime lib/system-clock',
  "membership, gossip, auctions, a container's lifecycle and piece transfer": `mesh/libp2p/transport mesh/mesh-service
    placement/auctioneer runtime/bidder runtime/engine-watcher blobs/pieces/piece-download blobs/swarm/ticker`,
  'a watchdog, heartbeat or lease that ends with one request': `blobs/private-blobs blobs/replication/replication
    docker/brief-pauses logs/sources/container-relays
    databases/phases docker/dockerode/docker-engine files/mesh-files http/event-stream images/mesh-registry images/registry/request-context
    images/upstream-images images/upstream/stall-watch logs/access/access-reader ssh/container-gate terminal/bridge-socket
    backups/stacks/read-stack backups/stacks/restore-image
    backups/recovery/restore-task volumes/local-point-in-time volumes/rsync/local-clones volumes/rsync/transfer-server
    volumes/workers/step-client`,
  'housekeeping in the image thread': 'blobs/blob-store/last-use-times blobs/blob-store/uploads',
  'the watchdogs of the process': 'daemon/notify-systemd daemon/watchdog images/thread/start-image-thread',
};

it('no module has a private loop', () => {
  const found = sourcesIn('agent').filter(
    (file) => !/^agent\/cli\/|-fake\.ts$/.test(file) && PERIODIC.test(codeOf(file)),
  );
  const listed = Object.values(allowed).flatMap((names) => names.split(/\s+/).map((name) => `agent/${name}.ts`));
  expect(found.sort()).toEqual(listed.sort());
});
