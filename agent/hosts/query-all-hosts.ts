import { type ErrorCode, ShoalError } from '../../protocol/errors.ts';
import type { HostId } from '../../protocol/ids.ts';
import type { MeshView } from './mesh-view.ts';

/** A host that did not answer, and why. */
export interface MissingHost {
  readonly hostId: HostId;
  readonly hostName: string;
  readonly code: ErrorCode;
}

/** Asks all hosts that have not left at once; those that don't answer are named. */
export async function queryAllHosts<T>(
  view: Pick<MeshView, 'hosts'>,
  ask: (hostId: HostId, hostName: string) => Promise<T>,
): Promise<{
  readonly responses: readonly { readonly hostId: HostId; readonly response: T }[];
  readonly missing: readonly MissingHost[];
}> {
  const responses: { readonly hostId: HostId; readonly response: T }[] = [];
  const missing: MissingHost[] = [];
  const asked = view.hosts().filter(({ status }) => status !== 'left');
  await Promise.all(
    asked.map(async ({ hostId, name, status }) => {
      try {
        if (status === 'dead') throw new ShoalError('host-unreachable', 'It is dead.');
        responses.push({ hostId, response: await ask(hostId, name) });
      } catch (error) {
        missing.push({ hostId, hostName: name, code: error instanceof ShoalError ? error.code : 'internal' });
      }
    }),
  );
  return { responses, missing };
}
