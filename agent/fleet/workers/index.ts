import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { commandSender } from '../../foundation/catalog/extension-points.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { relayRoutes, uplinkWrites } from '../../foundation/mesh/extension-points.ts';
import { WorkerMesh } from '../../foundation/mesh/worker/worker-mesh.ts';
import { type ServeChangesDeps, serveChanges } from './member/serve-changes.ts';
import { WorkerSessions } from './member/worker-sessions.ts';
import { Uplinks } from './worker/uplinks.ts';

export const workersModule = { adds: { relayRoutes, uplinkWrites, commandSender } };

/** Connects a worker to its uplinks, or lets a member serve as one. */
export function createWorkersModule(deps: ServeChangesDeps): { adds: Implementations<typeof workersModule.adds> } {
  const { mesh } = deps;
  if (mesh instanceof WorkerMesh) {
    const uplinks = new Uplinks(deps, mesh);
    return {
      adds: {
        relayRoutes: uplinks.routes,
        uplinkWrites: (records) => uplinks.sendWrites(records),
        commandSender: ({ kind }) => Promise.reject(new ShoalError('forbidden', msg('uplink.refused', { what: kind }))),
      },
    };
  }
  const sessions = new WorkerSessions(deps, mesh);
  serveChanges(deps, sessions);
  return { adds: { relayRoutes: sessions.routes, uplinkWrites: undefined, commandSender: undefined } };
}
