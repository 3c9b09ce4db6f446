import type { AccessControl } from '../../../foundation/access/access-control.ts';
import type { AuditApi } from '../../../foundation/audit/api.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { FilesPlatform } from '../../files/api.ts';
import type { ShellPlatform } from '../../terminal/api.ts';
import type { ContainerGate } from '../container-gate.ts';
import type { HostKey } from '../host-key.ts';
import type { PortForwards } from '../ports/port-forwards.ts';

/** What the SSH server needs from the agent. */
export interface SshBackend {
  readonly hostKey: HostKey;
  readonly gate: ContainerGate;
  readonly access: Pick<AccessControl, 'tenantOf'>;
  readonly shells: ShellPlatform;
  readonly containerFiles: FilesPlatform;
  readonly portForwards: PortForwards;
  readonly audit: Pick<AuditApi['audit'], 'record'>;
  readonly clock: Clock;
  readonly log: Log;
  /** Returns the current permissions of a registered public key. */
  actorOfKey(id: string): Actor | undefined;
}
