import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { HostsApi } from '../../foundation/hosts/api.ts';

/**
 * Checks that the replicas chosen as canaries exist. Replica numbers are only in host records, so the member that takes the request
 * checks this, not the steward.
 *
 * @throws ShoalError invalid-request
 */
export function checkCanaries(hosts: Pick<HostsApi, 'containers'>, command: CommandOf<'app.deploy'>): void {
  const { stack, app, cluster, replicas = 0, canary } = command;
  const running = hosts.containers({ stack, app }).filter((container) => container.cluster === cluster);
  const numbers = new Set(running.map(({ replica }) => replica));
  if (numbers.size === 0) return;
  // Replicas that this deployment adds take the lowest free numbers, and can be canaries too.
  for (let replica = 0; numbers.size < replicas; replica++) numbers.add(replica);
  const unknown = (canary?.replicas ?? []).filter((replica) => !numbers.has(replica));
  if (unknown.length === 0) return;
  const known = [...numbers].sort((a, b) => a - b);
  throw new ShoalError('invalid-request', msg('apps.canary-not-found', { stack, app, cluster, unknown, known }), {
    fieldErrors: [{ pointer: '/canary/replicas', detail: msg('apps.field-no-replica') }],
  });
}
