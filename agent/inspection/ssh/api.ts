import type { SshKey } from '../../../protocol/schemas/inspection/ssh.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { HostKey } from './host-key.ts';
import type { PortForwards } from './ports/port-forwards.ts';

/** What routes use of the SSH module. */
export interface SshApi {
  sshKeysManagedBy(actor: Actor): readonly SshKey[];
  readonly sshHostKey: Pick<HostKey, 'describe' | 'generate'>;
  readonly portForwards: Pick<PortForwards, 'connect'>;
}
