import { accessModule } from '../access/index.ts';
import { appsModule } from '../apps/index.ts';
import { auditModule } from '../audit/index.ts';
import { autoscalingModule } from '../autoscaling/index.ts';
import { backupsModule } from '../backups/index.ts';
import { bootstrapModule } from '../bootstrap/index.ts';
import { buildsModule } from '../builds/index.ts';
import { buildTriggersModule } from '../builds/triggers/index.ts';
import { type CommandDefinition, CommandTable } from '../catalog/core/command.ts';
import { type AnyRecordKind, retentionRulesOf } from '../catalog/core/record-kind.ts';
import { catalogModule } from '../catalog/index.ts';
import { certificatesModule } from '../certificates/index.ts';
import { eventsModule } from '../events/index.ts';
import { filesModule } from '../files/index.ts';
import { hostsModule } from '../hosts/index.ts';
import type { Routes } from '../http/route-context.ts';
import { imagesModule } from '../images/index.ts';
import { ingressModule } from '../ingress/index.ts';
import { integrityModule } from '../integrity/index.ts';
import { jobsModule } from '../jobs/index.ts';
import { keysModule } from '../keys/index.ts';
import { logsModule } from '../logs/index.ts';
import { metricsModule } from '../metrics/index.ts';
import { networkModule } from '../network/index.ts';
import { notificationsModule } from '../notifications/index.ts';
import { operationsModule } from '../operations/index.ts';
import { quotasModule } from '../quotas/index.ts';
import { releasesModule } from '../releases/index.ts';
import { runtimeModule } from '../runtime/index.ts';
import { secretsModule } from '../secrets/index.ts';
import { snapshotsModule } from '../snapshots/index.ts';
import { sshModule } from '../ssh/index.ts';
import { stacksModule } from '../stacks/index.ts';
import { isolationGuard } from '../teams/core/isolation-guard.ts';
import { teamsModule } from '../teams/index.ts';
import { terminalModule } from '../terminal/index.ts';
import { usersModule } from '../users/index.ts';
import { volumesModule } from '../volumes/index.ts';
import type { Platform } from './platform.ts';

/** What a module declares before any agent runs. */
interface ModuleDeclaration {
  readonly records?: readonly AnyRecordKind[];
  readonly commands?: readonly CommandDefinition[];
  readonly routes?: readonly Routes<Platform>[];
}

const modules: readonly ModuleDeclaration[] = [
  catalogModule,
  accessModule,
  usersModule,
  eventsModule,
  hostsModule,
  operationsModule,
  keysModule,
  auditModule,
  runtimeModule,
  appsModule,
  secretsModule,
  imagesModule,
  volumesModule,
  snapshotsModule,
  releasesModule,
  networkModule,
  certificatesModule,
  ingressModule,
  logsModule,
  jobsModule,
  terminalModule,
  filesModule,
  sshModule,
  metricsModule,
  autoscalingModule,
  quotasModule,
  stacksModule,
  buildsModule,
  buildTriggersModule,
  integrityModule,
  teamsModule,
  bootstrapModule,
  backupsModule,
  notificationsModule,
];

export const recordKinds = modules.flatMap(({ records = [] }) => records);
export const retentionRules = retentionRulesOf(recordKinds);
export const commandDefinitions = modules.flatMap(({ commands = [] }) => commands);
export const commandTable = new CommandTable(commandDefinitions, isolationGuard);
export const allRoutes = modules.flatMap(({ routes = [] }) => routes);
