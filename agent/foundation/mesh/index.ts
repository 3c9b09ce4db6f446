import { Emitter } from '../lib/emitter.ts';
import type { WithExtensions } from '../lib/extensions.ts';
import { counter } from '../lib/module.ts';
import { relayRoutes } from './extension-points.ts';
import { type MeshListener, MeshService } from './mesh-service.ts';
import { Relay } from './worker/relay.ts';
import { WorkerMesh, type WorkerMeshDeps } from './worker/worker-mesh.ts';

export type MeshModuleDeps = WorkerMeshDeps & {
  /** Whether this host joined as a worker. */
  readonly isWorkerHost?: boolean | undefined;
};

type EmitterOf<K extends keyof MeshListener> = Emitter<Parameters<MeshListener[K]>>;

/** Notifications from the mesh that other modules subscribe to. `MeshListener` describes each of them. */
export class MeshEvents {
  readonly catalogChanged: EmitterOf<'onCatalogChanged'> = new Emitter();
  readonly hostRecord: EmitterOf<'onHostRecord'> = new Emitter();
  readonly liveness: EmitterOf<'onLiveness'> = new Emitter();
  readonly misjudged: EmitterOf<'onMistaken'> = new Emitter();
  readonly isolated: EmitterOf<'onIsolated'> = new Emitter();
  readonly conflict: EmitterOf<'onConflict'> = new Emitter();
  readonly duplicateIdentity: EmitterOf<'onDuplicateIdentity'> = new Emitter();
}

/** Creates this member's side of the mesh. The `hosts` module starts the transport, because it knows who may connect. */
export function createMeshModule(deps: MeshModuleDeps & WithExtensions) {
  const { transport } = deps;
  const mesh = deps.isWorkerHost ? new WorkerMesh(deps) : new MeshService(deps);
  const events = new MeshEvents();
  const errors = { count: 0, last: '' };
  /** Records are replicated, so one on which a subscriber fails would otherwise end every agent. Returns whether none failed. */
  const guarded =
    <Args extends readonly unknown[]>(emitter: Emitter<Args>) =>
    (...args: Args): boolean => {
      try {
        emitter.emit(...args);
        return true;
      } catch (error) {
        if (String(error) !== errors.last) deps.log.error({ error }, 'failed to handle a change in the mesh');
        errors.count += 1;
        errors.last = String(error);
        return false;
      }
    };
  return {
    services: {
      mesh,
      meshEvents: events,
      relay: new Relay(transport, deps.clock, () => deps.extensions.one(relayRoutes)),
    },
    metrics: [
      counter('shoal_mesh_handler_errors_total', 'Changes in the mesh on which a module failed', () => errors.count),
      counter('shoal_transport_sent_bytes_total', 'Bytes sent to other agents', () => transport.stats().sentBytes),
      counter(
        'shoal_transport_received_bytes_total',
        'Bytes received from other agents',
        () => transport.stats().receivedBytes,
      ),
      counter(
        'shoal_transport_dropped_messages_total',
        'Messages dropped from full queues',
        () => transport.stats().droppedMessages,
      ),
      counter(
        'shoal_transport_rejected_frames_total',
        'Frames that could not be decoded',
        () => transport.stats().rejectedFrames,
      ),
      counter('shoal_transport_rejected_peers_total', 'Connections refused', () => transport.stats().rejectedPeers),
      counter(
        'shoal_mesh_quarantined_records_total',
        'Records from other members that were rejected',
        () => mesh.refused.quarantined,
      ),
      counter('shoal_mesh_forged_records_total', 'Host records with an invalid signature', () => mesh.refused.forged),
    ],
    init: () =>
      mesh.start({
        onCatalogChanged(keys) {
          const emit = guarded(events.catalogChanged);
          // The subscriber that failed has not seen the rest of the batch.
          if (!emit(keys)) for (const key of keys) emit([key]);
        },
        onHostRecord: guarded(events.hostRecord),
        onLiveness: guarded(events.liveness),
        onMistaken: guarded(events.misjudged),
        onIsolated: guarded(events.isolated),
        onConflict: guarded(events.conflict),
        onDuplicateIdentity: guarded(events.duplicateIdentity),
      }),
    async stop() {
      try {
        await mesh.stop();
      } finally {
        await transport.stop();
      }
    },
  };
}

export type MeshServices = ReturnType<typeof createMeshModule>['services'];
