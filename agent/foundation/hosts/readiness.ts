import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { MeshServices } from '../mesh/index.ts';
import type { ReadinessStatus } from './api.ts';
import type { MeshView } from './mesh-view.ts';

export interface ReadinessDeps {
  readonly hostId: HostId;
  readonly view: MeshView;
  readonly mesh: MeshServices['mesh'];
}

/** Decides whether this member can serve requests. `/readyz` reports the result to load balancers. */
export class Readiness {
  readonly #deps: ReadinessDeps;

  constructor(deps: ReadinessDeps) {
    this.#deps = deps;
  }

  now(): ReadinessStatus {
    const { hostId, view, mesh } = this.#deps;
    if (view.isEvicted(hostId)) return { ready: false, reason: msg('hosts.not-ready-evicted') };
    const needsUplink = !view.abilitiesOf(hostId).hasCatalog;
    if (needsUplink && mesh.isIsolated()) return { ready: false, reason: msg('uplink.cut-off') };
    if (!mesh.hasCaughtUpOnce()) return { ready: false, reason: msg('hosts.not-ready-syncing') };
    if (mesh.isDiskFailing()) return { ready: false, reason: msg('hosts.not-ready-disk') };
    if (view.recordOf(hostId)?.engine.state !== 'ready') return { ready: false, reason: msg('hosts.not-ready-engine') };
    return { ready: true };
  }
}
