import type { HostId } from '../../protocol/ids.ts';
import { accessModule, createAccessModule } from '../access/index.ts';
import type { VolumePlacement } from '../apps/core/deploy/version-volumes.ts';
import { type AppsUpcalls, appsModule, createAppsModule } from '../apps/index.ts';
import { auditModule, createAuditModule } from '../audit/index.ts';
import { autoscalingModule, createAutoscalingModule } from '../autoscaling/index.ts';
import { createDrillsModule, drillsModule } from '../backups/drills/index.ts';
import { backupsModule, createBackupsModule } from '../backups/index.ts';
import { createOffsiteModule, type OffsiteAdapters, offsiteModule } from '../backups/offsite/index.ts';
import { createRecoveryModule, recoveryModule } from '../backups/recovery/index.ts';
import { createStackBackupsModule, stackBackupsModule } from '../backups/stacks/index.ts';
import { type BlobsUpcalls, blobsModule, createBlobsModule } from '../blobs/index.ts';
import { bootstrapModule, createBootstrapModule } from '../bootstrap/index.ts';
import type { BuildsAdapters } from '../builds/deps.ts';
import { createGitStacksModule, gitStacksModule } from '../builds/git-stacks/index.ts';
import { buildsModule, createBuildsModule } from '../builds/index.ts';
import { isDeployedByBuild } from '../builds/triggers/core/deploy-target.ts';
import { buildTriggersModule, createBuildTriggersModule } from '../builds/triggers/index.ts';
import { type CommandDefinition, CommandTable } from '../catalog/core/command.ts';
import { type AnyRecordKind, retentionRulesOf } from '../catalog/core/record-kind.ts';
import { type CatalogModuleDeps, catalogModule, createCatalogModule } from '../catalog/index.ts';
import {
  type CertificatesAdapters,
  type CertificatesModuleDeps,
  certificatesModule,
  createCertificatesModule,
} from '../certificates/index.ts';
import { createDatabasesModule, databasesModule } from '../databases/index.ts';
import { createDiagnosticsModule, type DiagnosticsAdapters, diagnosticsModule } from '../diagnostics/index.ts';
import { createDisksModule, type DisksAdapters, disksModule } from '../disks/index.ts';
import { createDnsModule, type DnsAdapters, dnsModule } from '../dns/index.ts';
import type { BriefPauses } from '../docker/brief-pauses.ts';
import { createEventsModule, eventsModule } from '../events/index.ts';
import { createFilesModule, filesModule } from '../files/index.ts';
import { createForksModule, forksModule } from '../forks/index.ts';
import { createHostsModule, type HostsAdapters, type HostsUpcalls, hostsModule } from '../hosts/index.ts';
import type { Routes } from '../http/route-context.ts';
import { createImagesModule, type ImagesAdapters, type ImagesModuleDeps, imagesModule } from '../images/index.ts';
import { createFloatingModule, floatingModule } from '../ingress/floating/index.ts';
import { createIngressModule, type IngressAdapters, ingressModule } from '../ingress/index.ts';
import { createIntegrityModule, integrityModule } from '../integrity/index.ts';
import { createJobsModule, jobsModule } from '../jobs/index.ts';
import { createKeysModule, keysModule } from '../keys/index.ts';
import { createLinksModule, linksModule } from '../links/index.ts';
import { createLogsModule, type LogsAdapters, logsModule } from '../logs/index.ts';
import { createMachinePoolsModule, type MachinePoolsAdapters, machinePoolsModule } from '../machine-pools/index.ts';
import { createMeshModule, type MeshModuleDeps } from '../mesh/index.ts';
import { createMetricsModule, type MetricsAdapters, metricsModule } from '../metrics/index.ts';
import { createNetworkModule, type NetworkAdapters, networkModule } from '../network/index.ts';
import { createNotificationsModule, type NotificationsAdapters, notificationsModule } from '../notifications/index.ts';
import { createOperationsModule, operationsModule } from '../operations/index.ts';
import type { HostView } from '../placement/core/filter.ts';
import type { PreviewsAdapters } from '../previews/deps.ts';
import { createPreviewsModule, previewsModule } from '../previews/index.ts';
import { createQuotasModule, quotasModule } from '../quotas/index.ts';
import { createRebootsModule, type RebootsAdapters, rebootsModule } from '../reboots/index.ts';
import { createReleasesModule, type ReleasesAdapters, releasesModule } from '../releases/index.ts';
import { createRuntimeModule, type RuntimeAdapters, type RuntimeUpcalls, runtimeModule } from '../runtime/index.ts';
import { createSecretsModule, type SecretsAdapters, secretsModule } from '../secrets/index.ts';
import { createSleepModule, sleepModule } from '../sleep/index.ts';
import { createSnapshotsModule, snapshotsModule } from '../snapshots/index.ts';
import { createSshModule, type SshAdapters, sshModule } from '../ssh/index.ts';
import { createStacksModule, stacksModule } from '../stacks/index.ts';
import { createStackSnapshotsModule, stackSnapshotsModule } from '../stacks/snapshots/index.ts';
import { createStandbysModule, standbysModule } from '../standbys/index.ts';
import { mayBuildUnconfined } from '../teams/core/grants.ts';
import { isolationGuard } from '../teams/core/isolation-guard.ts';
import { needsOfStack } from '../teams/core/stack-needs.ts';
import { createTeamsModule, teamsModule } from '../teams/index.ts';
import { createTemplatesModule, templatesModule } from '../templates/index.ts';
import { createTerminalModule, terminalModule } from '../terminal/index.ts';
import { createUsersModule, usersModule } from '../users/index.ts';
import { createVolumesModule, type VolumesAdapters, volumesModule } from '../volumes/index.ts';
import { createWhatIfModule, type WhatIfAdapters, whatIfModule } from '../whatif/index.ts';
import { createWorkersModule } from '../workers/index.ts';
import { ModuleList } from './module-list.ts';

/** Everything that an agent needs from outside: real adapters in production, fakes in the simulator. */
export type Adapters = MeshModuleDeps &
  Pick<CatalogModuleDeps, 'meshKey'> &
  HostsAdapters &
  RuntimeAdapters &
  SecretsAdapters &
  ImagesAdapters &
  VolumesAdapters &
  DisksAdapters &
  ReleasesAdapters &
  NetworkAdapters &
  CertificatesAdapters &
  IngressAdapters &
  DnsAdapters &
  LogsAdapters &
  BuildsAdapters &
  PreviewsAdapters &
  SshAdapters &
  OffsiteAdapters &
  DiagnosticsAdapters &
  MachinePoolsAdapters &
  WhatIfAdapters &
  RebootsAdapters &
  NotificationsAdapters &
  MetricsAdapters;

/** What earlier modules need from later ones. These functions are called only after all modules exist. */
export type Upcalls = Pick<CatalogModuleDeps, 'authorize' | 'membership' | 'watchHostLoss' | 'recordEvent'> &
  HostsUpcalls &
  BlobsUpcalls &
  Pick<ImagesModuleDeps, 'acquireNamespace' | 'versionsOnWorker'> &
  AppsUpcalls &
  Pick<CertificatesModuleDeps, 'challengeZones'> &
  RuntimeUpcalls;

type Base = Adapters &
  Pick<CatalogModuleDeps, 'recordKinds' | 'commandTable'> & {
    readonly hostId: HostId;
    readonly briefPauses: BriefPauses;
    readonly upcalls: Upcalls;
    readonly newMachines: () => readonly HostView[];
    readonly volumePlacement: () => VolumePlacement;
  };

/** All modules, by folder. Each may import only those before it. They start in this order, and stop in reverse. */
export const modules = ModuleList.of<Base>()
  .library('lib')
  .library('docker')
  .add('mesh', {}, createMeshModule)
  .add('catalog', catalogModule, (deps) => createCatalogModule({ ...deps, ...deps.upcalls }))
  .library('http')
  .add('access', accessModule, createAccessModule)
  .add('users', usersModule, createUsersModule)
  .add('events', eventsModule, createEventsModule)
  .add('hosts', hostsModule, (deps) => createHostsModule({ ...deps, tunnelAddressOf: deps.upcalls.tunnelAddressOf }))
  .add('operations', operationsModule, createOperationsModule)
  .add('keys', keysModule, createKeysModule)
  .add('audit', auditModule, createAuditModule)
  .library('placement')
  .add('runtime', runtimeModule, (deps) => createRuntimeModule({ ...deps, ...deps.upcalls }))
  .add('apps', appsModule, (deps) => createAppsModule({ ...deps, ...deps.upcalls }))
  .add('secrets', secretsModule, createSecretsModule)
  .add('blobs', blobsModule, (deps) => createBlobsModule({ ...deps, ...deps.upcalls }))
  .add('images', imagesModule, (deps) => createImagesModule({ ...deps, ...deps.upcalls }))
  .add('volumes', volumesModule, createVolumesModule)
  .add('snapshots', snapshotsModule, createSnapshotsModule)
  .add('disks', disksModule, createDisksModule)
  .add('releases', releasesModule, createReleasesModule)
  .add('network', networkModule, createNetworkModule)
  .add('standbys', standbysModule, createStandbysModule)
  .add('certificates', certificatesModule, (deps) => createCertificatesModule({ ...deps, ...deps.upcalls }))
  .add('ingress', ingressModule, createIngressModule)
  .add('ingress/floating', floatingModule, createFloatingModule)
  .add('dns', dnsModule, createDnsModule)
  .add('logs', logsModule, createLogsModule)
  .add('jobs', jobsModule, createJobsModule)
  .add('terminal', terminalModule, createTerminalModule)
  .add('files', filesModule, createFilesModule)
  .add('ssh', sshModule, (deps, _earlier, { shells }) => createSshModule({ ...deps, shells }))
  .add('metrics', metricsModule, (deps, earlier) =>
    createMetricsModule({ ...deps, moduleMetrics: earlier.flatMap(({ metrics = [] }) => metrics) }),
  )
  .add('autoscaling', autoscalingModule, createAutoscalingModule)
  .add('databases', databasesModule, (deps, _earlier, platform) => createDatabasesModule({ ...deps, platform }))
  .add('stacks', stacksModule, (deps, _earlier, platform) =>
    createStacksModule({ ...deps, needsOfStack, platform, isDeployedByBuild }),
  )
  .add('stacks/snapshots', stackSnapshotsModule, (deps, _earlier, platform) =>
    createStackSnapshotsModule({ ...deps, platform }),
  )
  .add('sleep', sleepModule, createSleepModule)
  .add('links', linksModule, (deps, _earlier, platform) => createLinksModule({ ...deps, platform, isDeployedByBuild }))
  .add('builds', buildsModule, (deps) =>
    createBuildsModule({ ...deps, acquireNamespace: deps.upcalls.acquireNamespace, mayBuildUnconfined }),
  )
  .add('builds/triggers', buildTriggersModule, (deps, _earlier, platform) =>
    createBuildTriggersModule({ ...deps, platform }),
  )
  .add('builds/git-stacks', gitStacksModule, (deps, _earlier, platform) =>
    createGitStacksModule({ ...deps, platform, isDeployedByBuild }),
  )
  .add('templates', templatesModule, createTemplatesModule)
  .add('quotas', quotasModule, createQuotasModule)
  .add('integrity', integrityModule, createIntegrityModule)
  .add('teams', teamsModule, createTeamsModule)
  .add('forks', forksModule, (deps, _earlier, platform) => createForksModule({ ...deps, platform, isDeployedByBuild }))
  .add('previews', previewsModule, (deps, _earlier, platform) =>
    createPreviewsModule({ ...deps, platform, isDeployedByBuild }),
  )
  .add('diagnostics', diagnosticsModule, (deps, _earlier, platform) => createDiagnosticsModule({ ...deps, platform }))
  .add('bootstrap', bootstrapModule, createBootstrapModule)
  .add('machine-pools', machinePoolsModule, createMachinePoolsModule)
  .add('backups/offsite', offsiteModule, createOffsiteModule)
  .add('backups', backupsModule, createBackupsModule)
  .add('backups/recovery', recoveryModule, (deps, _earlier, platform) => createRecoveryModule({ ...deps, platform }))
  .add('backups/stacks', stackBackupsModule, (deps, _earlier, platform) =>
    createStackBackupsModule({ ...deps, platform, isDeployedByBuild }),
  )
  .add('backups/drills', drillsModule, (deps, _earlier, platform) =>
    createDrillsModule({ ...deps, platform, isDeployedByBuild }),
  )
  .add('workers', {}, createWorkersModule)
  .add('whatif', whatIfModule, createWhatIfModule)
  .add('reboots', rebootsModule, createRebootsModule)
  .add('notifications', notificationsModule, (deps, _earlier, platform) =>
    createNotificationsModule({ ...deps, platform }),
  );

/** Everything that the HTTP API serves: the APIs of all modules, merged into one object. */
export type Platform = ReturnType<typeof modules.create>['api'];

/** What a module declares before any agent runs. */
interface ModuleDeclaration {
  readonly records?: readonly AnyRecordKind[];
  readonly commands?: readonly CommandDefinition[];
  readonly routes?: readonly Routes<Platform>[];
}

const declarations: readonly ModuleDeclaration[] = modules.declarations;
export const recordKinds = declarations.flatMap(({ records = [] }) => records);
export const retentionRules = retentionRulesOf(recordKinds);
export const commandDefinitions = declarations.flatMap(({ commands = [] }) => commands);
export const commandTable = new CommandTable(commandDefinitions, isolationGuard);
export const allRoutes = declarations.flatMap(({ routes = [] }) => routes);
