import type { AccessServices } from '../../foundation/access/index.ts';
import { sshKeyRecords } from '../../foundation/access/records.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { SshApi } from './api.ts';
import { sshCommands } from './commands.ts';
import { ContainerGate, type ContainerGateDeps } from './container-gate.ts';
import { keysManagedBy } from './core/keys.ts';
import { HostKey, type HostKeyDeps } from './host-key.ts';
import { PortForwards, type PortForwardsDeps } from './ports/port-forwards.ts';
import { hostKeyRecord } from './records.ts';
import { sshKeyRoutes } from './routes/keys.ts';
import { portRoutes } from './routes/ports.ts';
import type { SshBackend } from './server/ssh-backend.ts';

export const sshModule = {
  records: [sshKeyRecords, hostKeyRecord],
  commands: sshCommands,
  routes: [sshKeyRoutes, portRoutes],
};

export type SshAdapters = Pick<PortForwardsDeps, 'portDialer'>;

type SshModuleDeps = ContainerGateDeps &
  HostKeyDeps &
  Pick<AccessServices, 'credentials'> &
  Omit<PortForwardsDeps, 'gate' | 'records'> &
  Pick<SshBackend, 'containerFiles' | 'log'> & { readonly platform: Pick<SshBackend, 'shells'> };

/** Creates the services behind SSH and port forwarding. The daemon starts the listener. */
export function createSshModule(deps: SshModuleDeps) {
  const records = catalogViewOf(deps.catalog);
  const gate = new ContainerGate(deps);
  const hostKey = new HostKey(deps);
  const portForwards = new PortForwards({ ...deps, gate, records });
  const ssh: SshBackend = {
    ...deps,
    shells: deps.platform.shells,
    gate,
    hostKey,
    portForwards,
    actorOfKey: (id) => deps.credentials.authenticateKey(id),
  };
  const api: SshApi = { portForwards, sshHostKey: hostKey, sshKeysManagedBy: (actor) => keysManagedBy(records, actor) };
  return { services: { ssh }, api };
}
