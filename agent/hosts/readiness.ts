import type { HostId } from '../../protocol/ids.ts';
import type { MeshService } from '../mesh/mesh-service.ts';
import type { MeshView } from './mesh-view.ts';

export interface ReadinessDeps {
  readonly hostId: HostId;
  readonly view: MeshView;
  readonly mesh: MeshService;
}

/** Whether this node can be sent requests, for `/readyz` and whoever balances over nodes. */
export class Readiness {
  readonly #deps: ReadinessDeps;

  constructor(deps: ReadinessDeps) {
    this.#deps = deps;
  }

  now(): { readonly ready: boolean; readonly reason: string } {
    const { hostId, view, mesh } = this.#deps;
    if (view.isEvicted(hostId)) return { ready: false, reason: 'this host was evicted from the mesh' };
    if (!mesh.isCaughtUp()) return { ready: false, reason: 'not caught up with the other members yet' };
    if (mesh.isDiskFailing()) return { ready: false, reason: 'the data directory takes no writes' };
    if (view.recordOf(hostId)?.engine.state !== 'ready')
      return { ready: false, reason: 'the Docker engine does not answer' };
    return { ready: true, reason: 'ready' };
  }
}
