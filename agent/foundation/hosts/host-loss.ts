import { ShoalError } from '../../../protocol/errors.ts';
import { hasLeft, isUp } from '../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Liveness } from '../../../protocol/schemas/foundation/host.ts';
import type { Watchers } from '../catalog/watchers.ts';
import type { MeshView } from './mesh-view.ts';

/** Notifies readers of a stream when its host is lost. A connection to a host that loses power stalls without an error. */
export class HostLoss {
  readonly #watchers: Pick<Watchers, 'watch'>;
  readonly #view: Pick<MeshView, 'host'>;

  constructor(watchers: Pick<Watchers, 'watch'>, view: Pick<MeshView, 'host'>) {
    this.#watchers = watchers;
    this.#view = view;
  }

  /** Calls `onLost` once, when the host is dead, has shut down or is no longer a member. Returns the unsubscribe function. */
  watch(hostId: HostId, onLost: (error: ShoalError) => void): () => void {
    const unwatch = this.#watchers.watch((topics) => {
      if (!topics.has('hosts')) return;
      const host = this.#view.host(hostId);
      if (host !== undefined && isUp(host.status)) return;
      unwatch();
      onLost(hostLostError(host?.name ?? hostId, host?.status));
    });
    return unwatch;
  }
}

/** Creates the error for a request to a lost host. `status` is undefined if the host is not a member. */
export function hostLostError(host: string, status: Liveness | undefined): ShoalError {
  if (status === undefined) return new ShoalError('host-unreachable', msg('hosts.no-longer-member', { host }));
  return new ShoalError(
    'host-unreachable',
    hasLeft(status) ? msg('hosts.left', { host }) : msg('hosts.dead', { host }),
  );
}
