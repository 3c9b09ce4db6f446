import { staleReason } from '../../protocol/container-status.ts';
import { ShoalError } from '../../protocol/errors.ts';
import type { Container } from '../../protocol/schemas/host.ts';

/** Looks before its host is asked for what only its engine can give. @throws ShoalError host-unreachable, engine-unavailable */
export function checkHostAvailable(container: Pick<Container, 'hostStatus' | 'hostEngine' | 'hostName'>): void {
  const why = staleReason(container);
  const { hostStatus, hostName } = container;
  if (why === 'host-lost') throw new ShoalError('host-unreachable', `Its host ${hostName} is ${hostStatus}.`);
  if (why === 'engine-silent')
    throw new ShoalError('engine-unavailable', `The Docker engine of ${hostName} does not answer.`);
}
