import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import { staleReason } from '../../../protocol/workloads/container-status.ts';
import { hostLostError } from './host-loss.ts';

/**
 * Fails early if a request that needs a container's Docker engine cannot succeed.
 *
 * @throws ShoalError host-unreachable, engine-unavailable
 */
export function checkHostAvailable(container: Pick<Container, 'hostStatus' | 'hostEngine' | 'hostName'>): void {
  const reason = staleReason(container);
  const { hostStatus, hostName } = container;
  if (reason === 'host-lost') throw hostLostError(hostName, hostStatus);
  if (reason === 'engine-silent')
    throw new ShoalError('engine-unavailable', msg('hosts.engine-unreachable', { host: hostName }));
}
