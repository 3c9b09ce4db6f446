import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../protocol/schemas/foundation/host.ts';
import { containerNamesOf, selectContainer } from '../../../protocol/workloads/extra-containers.ts';

/** Selects the container of a replica that a request names, or the main one. @throws ShoalError not-found */
export function requireContainer<State extends ContainerState>(replica: State, name: string | undefined): State {
  const selected = selectContainer(replica, name);
  if (selected !== undefined) return selected;
  const names = containerNamesOf(replica);
  throw new ShoalError(
    'not-found',
    msg('runtime.extra-not-found', { container: replica.name, name: name ?? '', names }),
  );
}
