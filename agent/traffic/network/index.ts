import type { HostId } from '../../../protocol/ids.ts';
import { allowListRecords } from '../../foundation/access/records.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { commandCheck } from '../../foundation/catalog/extension-points.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import { problemCheck } from '../../foundation/hosts/extension-points.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import { subnetRecords } from '../../foundation/hosts/records.ts';
import type { Implementations, WithExtensions } from '../../foundation/lib/extensions.ts';
import type { MeshServices } from '../../foundation/mesh/index.ts';
import { specCommands } from '../../workloads/apps/core/command-spec.ts';
import { deleteOrphans } from '../../workloads/apps/delete-orphans.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import { containerNetwork, hostReport } from '../../workloads/runtime/extension-points.ts';
import type { RuntimeAdapters, RuntimeServices } from '../../workloads/runtime/index.ts';
import { AppAddresses } from './app-addresses.ts';
import { bypassDockerResolver } from './bypass-docker-resolver.ts';
import { networkCommands } from './commands.ts';
import { checkAttachments } from './core/check-attachments.ts';
import { createNetworkApi } from './create-api.ts';
import type { Dataplane } from './dataplane.ts';
import { DesiredApps } from './desired-apps.ts';
import { networkCheck } from './extension-points.ts';
import { LanContainers } from './lan-containers.ts';
import { LanLeases } from './lan-leases.ts';
import { LocalContainers } from './local-containers.ts';
import { NatPaths } from './nat-paths.ts';
import { NetworkController } from './network-controller.ts';
import { NetworkDiagnostics } from './network-diagnostics.ts';
import type { NetworkHandle } from './network-extension.ts';
import { NetworkHealth } from './network-health.ts';
import { NetworkHosts } from './network-hosts.ts';
import { PortBinder } from './port-binder.ts';
import { findNetworkProblems } from './problems.ts';
import { appAddressRecords, appOfKey, exceptionRecords, lanLeaseRecords, networkRecords } from './records.ts';
import { networkRoutes } from './routes.ts';
import { SubnetAllocator } from './subnet-allocator.ts';
import { Withdrawals } from './withdrawals.ts';
import { WorkerSubnets } from './worker-subnets.ts';

export const networkModule = {
  records: [networkRecords, subnetRecords, appAddressRecords, lanLeaseRecords, allowListRecords, exceptionRecords],
  commands: networkCommands,
  routes: [networkRoutes],
  adds: {
    problemCheck,
    attachmentsValid: commandCheck(...specCommands),
    containerNetwork,
    networkReport: hostReport('network'),
    pathReport: hostReport('paths'),
    witnessReport: hostReport('witnessed'),
  },
};

/** What the network module needs from the machine and from the agent's configuration. */
export interface NetworkAdapters {
  readonly dataplane: Dataplane;
  /** The UDP port of this host's WireGuard tunnel. Undefined turns the container network off on this host. */
  readonly tunnelPort: number | undefined;
  /** The TCP ports on which other agents connect to this one. */
  readonly agentPorts: readonly number[];
}

export type NetworkModuleDeps = NetworkAdapters &
  WithExtensions &
  RuntimeAdapters &
  MeshServices &
  CatalogServices &
  EventsServices &
  HostsServices &
  RuntimeServices & { readonly hostId: HostId };

/** Creates the services that connect this host's containers to the container network. */
export function createNetworkModule(deps: NetworkModuleDeps) {
  const { tunnelPort, catalog, hostChanges } = deps;
  const subnets = new SubnetAllocator(deps);
  const attachedLocally = () => local.attached();
  const hosts = new NetworkHosts({ ...deps, subnets, isTunnelDown: (hostId) => health.isTunnelDown(hostId) });
  const desired = new DesiredApps({ ...deps, addresses: new AppAddresses(deps), attachedLocally });
  deleteOrphans(deps, {
    name: 'orphan-network-exceptions',
    records: exceptionRecords,
    keysOfApp: (key) =>
      [exceptionRecords.prefix() + appOfKey(key)].filter((each) => catalog.record(each)?.deleted === false),
    stewardKey: (key) => appRecords.prefix() + appOfKey(key),
  });
  const nat = new NatPaths({ ...deps, hosts });
  const controller: NetworkController = new NetworkController({
    ...deps,
    tunnelPort: tunnelPort ?? 0,
    subnets: new WorkerSubnets({ ...deps, subnets }),
    hosts,
    nat,
    desired,
    attachedLocally,
    dnsClients: () => local.dnsClients(),
  });
  const health: NetworkHealth = new NetworkHealth({ ...deps, tunnelPort: tunnelPort ?? 0, controller, subnets, hosts });
  const lan = new LanContainers({ ...deps, controller, leases: new LanLeases(deps) });
  const ports = new PortBinder(deps);
  const local: LocalContainers = new LocalContainers({
    ...deps,
    controller,
    desired,
    lan,
    ports,
    withdrawals: new Withdrawals({ ...deps, controller, subnets }),
    bypassDockerResolver: (engineId, address, signal) =>
      void bypassDockerResolver({ ...deps, controller }, { engineId, address }, signal),
  });
  const isOn = tunnelPort !== undefined;

  controller.onSettingsApplied((applied, signal) => {
    // Their replacements get addresses in the new subnet.
    for (const containerId of local.stranded(applied.state.subnet))
      deps.removeLocalContainer(containerId, 'subnet changed');
    // Until the engine's containers have been listed, the network may have users that are not known yet.
    if (deps.view.recordOf(deps.hostId)?.engine.state === 'ready') local.prepareNetwork(applied, signal);
  });
  hostChanges.record.on(({ hostId, containers }) => {
    if (hostId === deps.hostId) ports.observe(containers);
  });

  const catalogView = catalogViewOf(catalog);

  const network: NetworkHandle = controller;
  const diagnostics = new NetworkDiagnostics({
    ...deps,
    controller,
    isOn,
    extraChecks: () => deps.extensions.all(networkCheck),
  });
  const adds: Implementations<typeof networkModule.adds> = {
    problemCheck: (state) => findNetworkProblems(state, network),
    attachmentsValid: (command) => checkAttachments(command, catalogView),
    containerNetwork: isOn ? local : undefined,
    networkReport: () => (isOn ? health.report : { hasOwnFault: true }),
    pathReport: () => nat.settings?.report,
    witnessReport: () => hosts.witnessed,
  };
  return {
    services: {
      network,
      isNetworkOn: isOn,
      gatewayOfHost: (hostId: HostId) => subnets.gatewayOf(hostId),
    },
    api: createNetworkApi(catalogView, network, diagnostics),
    adds,
    start() {
      if (!isOn) return;
      nat.start();
      controller.start();
      health.start();
    },
    stop() {
      ports.stop();
      controller.stop();
    },
  };
}

export type NetworkServices = ReturnType<typeof createNetworkModule>['services'];
