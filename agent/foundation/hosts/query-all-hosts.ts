import { type ErrorCode, ShoalError } from '../../../protocol/errors.ts';
import { isDown } from '../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../protocol/ids.ts';
import type { AppFilter } from './core/worker-rules.ts';
import { hostLostError } from './host-loss.ts';
import type { MeshView } from './mesh-view.ts';

/** A host that a query got no response from, with the code of the error. */
export interface MissingHost {
  readonly hostId: HostId;
  readonly hostName: string;
  readonly code: ErrorCode;
}

/** Limits a query to the hosts that may know an app. */
export const hostsThatRan = (view: Pick<MeshView, 'hosts' | 'hasRun'>, app: AppFilter): Pick<MeshView, 'hosts'> => ({
  hosts: () => view.hosts().filter(({ hostId }) => view.hasRun(hostId, app)),
});

/** Limits a query to the full members. */
export const membersOf = (view: Pick<MeshView, 'members'>): Pick<MeshView, 'hosts'> => ({
  hosts: () => view.members(),
});

/** Queries all hosts in parallel. Hosts that are down or whose query fails are listed in `missing`. */
export async function queryAllHosts<T>(
  view: Pick<MeshView, 'hosts'>,
  query: (hostId: HostId, hostName: string) => Promise<T>,
): Promise<{
  readonly responses: readonly { readonly hostId: HostId; readonly response: T }[];
  readonly missing: readonly MissingHost[];
}> {
  const responses: { readonly hostId: HostId; readonly response: T }[] = [];
  const missing: MissingHost[] = [];
  await Promise.all(
    view.hosts().map(async ({ hostId, name, status }) => {
      try {
        if (isDown(status)) throw hostLostError(name, status);
        responses.push({ hostId, response: await query(hostId, name) });
      } catch (error) {
        missing.push({ hostId, hostName: name, code: error instanceof ShoalError ? error.code : 'internal' });
      }
    }),
  );
  return { responses, missing };
}
