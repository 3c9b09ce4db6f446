import { hasLeft } from '../../../protocol/foundation/host-status.ts';
import type { Member } from '../../../protocol/schemas/foundation/host.ts';

/** Describes the status of a host or member. The API's `left` would suggest that it is no longer a member. */
export function hostStatusText({
  status,
  isShuttingDown,
}: Pick<Member, 'status'> & { readonly isShuttingDown?: boolean }): string {
  if (status !== 'evicted' && hasLeft(status)) return 'shut down';
  return isShuttingDown ? 'shutting down' : status;
}
