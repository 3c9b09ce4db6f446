import type { HostId } from '../../../protocol/ids.ts';
import type { AccessServices } from '../../foundation/access/index.ts';
import {
  accessTokenRecords,
  membershipRecords,
  ownerRecords,
  secondFactorRecords,
  signInPolicyRecord,
  sshKeyRecords,
  userRecords,
} from '../../foundation/access/records.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import { gauge } from '../../foundation/lib/module.ts';
import type { RuntimeAdapters, RuntimeServices } from '../../workloads/runtime/index.ts';
import type { TerminalApi } from './api.ts';
import { ExecTracker } from './exec-tracker.ts';
import { MeshShells } from './mesh-shells.ts';
import { revocationChecks } from './revocation-checks.ts';
import { shellRoutes } from './routes/shells.ts';
import { ShellCalls } from './shell-calls.ts';
import { Shells } from './shells.ts';

const permissionKinds = [
  accessTokenRecords,
  sshKeyRecords,
  secondFactorRecords,
  signInPolicyRecord,
  userRecords,
  membershipRecords,
  ownerRecords,
];

export const terminalModule = { routes: [shellRoutes] };

export type TerminalModuleDeps = RuntimeAdapters &
  CatalogServices &
  AccessServices &
  EventsServices &
  HostsServices &
  RuntimeServices & { readonly hostId: HostId };

/** Creates the services that open shells in containers. */
export function createTerminalModule(deps: TerminalModuleDeps) {
  const { catalog, credentials, calls, hostsApi } = deps;
  const local = { ...deps, hostName: deps.name, find: deps.findLocalContainer };
  const execTracker = new ExecTracker(local);
  const shells = new Shells({
    ...local,
    execTracker,
    isRevoked: revocationChecks(calls, deps.view, (holder, stack) =>
      credentials.isRevoked(holder, (actor) => deps.access.may(actor, 'shell.open', { type: 'stack', stack })),
    ),
  });
  catalog.onChange((keys) => {
    if (shells.count > 0 && keys.some((key) => permissionKinds.some((kind) => kind.owns(key)))) shells.endRevoked();
  });
  const api: TerminalApi = {
    shells: new MeshShells(new ShellCalls(calls, shells), (id) => hostsApi.container(id), deps.access),
  };

  return {
    api,
    metrics: [gauge('shoal_shells', 'Open shells in containers on this host', () => shells.count)],
    init: () => execTracker.load(),
    stop: () => shells.stop(),
  };
}
