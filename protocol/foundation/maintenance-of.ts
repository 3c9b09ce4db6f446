import type { Host } from '../schemas/foundation/host.ts';

/** Returns why operators keep containers off a host, if they do. It says nothing about the host's state. */
export function maintenanceOf({ drainedBy, drainedAt, cordoned }: Host) {
  if (drainedBy !== undefined) return 'draining';
  if (drainedAt !== undefined) return 'drained';
  return cordoned ? 'cordoned' : undefined;
}
