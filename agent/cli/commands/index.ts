import type { CommandModule } from '../command-module.ts';
import { backupCommands } from './data/backup.ts';
import { dbCommands } from './data/db.ts';
import { meshRestoreCommands } from './data/mesh-restore.ts';
import { restoreCommands } from './data/restore.ts';
import { adoptCommands } from './fleet/adopt.ts';
import { agentCommands } from './foundation/agent.ts';
import { auditCommands } from './foundation/audit.ts';
import { changesCommands } from './foundation/changes.ts';
import { clusterCommands } from './foundation/cluster.ts';
import { completionCommands } from './foundation/completion.ts';
import { contextCommands } from './foundation/context.ts';
import { eventCommands } from './foundation/event.ts';
import { hostCommands } from './foundation/host.ts';
import { keyCommands } from './foundation/key.ts';
import { loginCommands } from './foundation/login.ts';
import { mcpCommands } from './foundation/mcp.ts';
import { meshCommands } from './foundation/mesh.ts';
import { operationCommands } from './foundation/operation.ts';
import { resourceCommands } from './foundation/resources.ts';
import { tokenCommands } from './foundation/token.ts';
import { userCommands } from './foundation/user.ts';
import { notifyCommands } from './health/alerts.ts';
import { doctorCommands } from './health/doctor.ts';
import { statusCommands } from './health/status.ts';
import { imageCommands } from './images/image.ts';
import { namespaceCommands } from './images/namespace.ts';
import { cpCommands } from './inspection/cp.ts';
import { execCommands } from './inspection/exec.ts';
import { jobCommands } from './inspection/job.ts';
import { logsCommands } from './inspection/logs.ts';
import { portForwardCommands } from './inspection/port-forward.ts';
import { runCommands } from './inspection/run.ts';
import { shellCommands } from './inspection/shell.ts';
import { sshKeyCommands } from './inspection/ssh-key.ts';
import { topCommands } from './inspection/top.ts';
import { autoscaleCommands } from './stacks/autoscale.ts';
import { buildCommands } from './stacks/build.ts';
import { configCommands } from './stacks/config.ts';
import { stackCommands } from './stacks/stack.ts';
import { volumeCommands } from './storage/volume.ts';
import { teamCommands } from './tenancy/team.ts';
import { certificateCommands } from './traffic/certificate.ts';
import { dnsCommands } from './traffic/dns.ts';
import { networkCommands } from './traffic/network.ts';
import { routeCommands } from './traffic/route.ts';
import { appCommands } from './workloads/app.ts';
import { capacityCommands } from './workloads/capacity.ts';
import { containerCommands } from './workloads/container.ts';
import { deployCommands } from './workloads/deploy.ts';
import { rolloutCommands } from './workloads/rollout.ts';
import { secretCommands } from './workloads/secret.ts';
import { shoalVersionCommands, versionCommands } from './workloads/version.ts';

/** All commands. Subcommands appear in help in this order. */
export const commandModules: readonly CommandModule[] = [
  deployCommands,
  stackCommands,
  buildCommands,
  runCommands,
  jobCommands,
  rolloutCommands,
  autoscaleCommands,
  routeCommands,
  dnsCommands,
  containerCommands,
  logsCommands,
  notifyCommands,
  cpCommands,
  execCommands,
  shellCommands,
  portForwardCommands,
  sshKeyCommands,
  topCommands,
  statusCommands,
  appCommands,
  versionCommands,
  secretCommands,
  volumeCommands,
  dbCommands,
  networkCommands,
  certificateCommands,
  keyCommands,
  backupCommands,
  restoreCommands,
  operationCommands,
  eventCommands,
  auditCommands,
  changesCommands,
  imageCommands,
  namespaceCommands,
  hostCommands,
  adoptCommands,
  capacityCommands,
  clusterCommands,
  teamCommands,
  meshCommands,
  tokenCommands,
  userCommands,
  contextCommands,
  loginCommands,
  agentCommands,
  meshRestoreCommands,
  doctorCommands,
  configCommands,
  mcpCommands,
  completionCommands,
  shoalVersionCommands,
  resourceCommands,
];
