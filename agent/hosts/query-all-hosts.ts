import { type ErrorCode, ShoalError } from '../../protocol/errors.ts';
import type { HostId } from '../../protocol/ids.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { MeshView } from './mesh-view.ts';

/** A host that a query got no response from, with the code of the error. */
export interface MissingHost {
  readonly hostId: HostId;
  readonly hostName: string;
  readonly code: ErrorCode;
}

/** Queries all hosts that have not left the mesh, in parallel. Hosts that are dead or whose query fails are listed in `missing`. */
export async function queryAllHosts<T>(
  view: Pick<MeshView, 'hosts'>,
  query: (hostId: HostId, hostName: string) => Promise<T>,
): Promise<{
  readonly responses: readonly { readonly hostId: HostId; readonly response: T }[];
  readonly missing: readonly MissingHost[];
}> {
  const responses: { readonly hostId: HostId; readonly response: T }[] = [];
  const missing: MissingHost[] = [];
  const hosts = view.hosts().filter(({ status }) => status !== 'left');
  await Promise.all(
    hosts.map(async ({ hostId, name, status }) => {
      try {
        if (status === 'dead') throw new ShoalError('host-unreachable', msg('hosts.dead', { host: name }));
        responses.push({ hostId, response: await query(hostId, name) });
      } catch (error) {
        missing.push({ hostId, hostName: name, code: error instanceof ShoalError ? error.code : 'internal' });
      }
    }),
  );
  return { responses, missing };
}
