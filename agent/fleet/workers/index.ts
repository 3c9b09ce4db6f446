import { WorkerMesh } from '../../foundation/mesh/worker/worker-mesh.ts';
import { type ServeChangesDeps, serveChanges } from './member/serve-changes.ts';
import { WorkerSessions } from './member/worker-sessions.ts';
import { Uplinks } from './worker/uplinks.ts';

/** Connects a worker to its uplinks, or lets a member serve as one. */
export function createWorkersModule(deps: ServeChangesDeps) {
  const { mesh } = deps;
  if (mesh instanceof WorkerMesh) new Uplinks(deps, mesh);
  else serveChanges(deps, new WorkerSessions(deps, mesh));
  return {};
}
