import type { CommandModule } from '../command-module.ts';
import { agentCommands } from './foundation/agent.ts';
import { appCommands } from './workloads/app.ts';
import { auditCommands } from './foundation/audit.ts';
import { autoscaleCommands } from './stacks/autoscale.ts';
import { backupCommands } from './data/backup.ts';
import { buildCommands } from './stacks/build.ts';
import { capacityCommands } from './workloads/capacity.ts';
import { certificateCommands } from './traffic/certificate.ts';
import { changesCommands } from './foundation/changes.ts';
import { clusterCommands } from './foundation/cluster.ts';
import { completionCommands } from './foundation/completion.ts';
import { consoleCommands } from './foundation/console.ts';
import { containerCommands } from './workloads/container.ts';
import { contextCommands } from './foundation/context.ts';
import { cpCommands } from './inspection/cp.ts';
import { cronCommands } from './workloads/cron.ts';
import { dbCommands } from './data/db.ts';
import { deployCommands } from './workloads/deploy.ts';
import { dnsCommands } from './traffic/dns.ts';
import { doctorCommands } from './health/doctor.ts';
import { eventCommands } from './foundation/event.ts';
import { execCommands } from './inspection/exec.ts';
import { groupCommands } from './workloads/group.ts';
import { hostCommands } from './foundation/host.ts';
import { imageCommands } from './images/image.ts';
import { ingressCommands } from './traffic/ingress.ts';
import { jobCommands } from './inspection/job.ts';
import { keyCommands } from './foundation/key.ts';
import { logForwardCommands } from './inspection/log-forward.ts';
import { loginCommands } from './foundation/login.ts';
import { logsCommands } from './inspection/logs.ts';
import { meshCommands } from './foundation/mesh.ts';
import { namespaceCommands } from './images/namespace.ts';
import { networkCommands } from './traffic/network.ts';
import { notifyCommands } from './health/notify.ts';
import { oidcCommands } from './foundation/oidc.ts';
import { operationCommands } from './foundation/operation.ts';
import { portForwardCommands } from './inspection/port-forward.ts';
import { quotaCommands } from './tenancy/quota.ts';
import { recordingCommands } from './inspection/recording.ts';
import { rolloutCommands } from './workloads/rollout.ts';
import { routeCommands } from './traffic/route.ts';
import { runCommands } from './inspection/run.ts';
import { secretCommands } from './workloads/secret.ts';
import { shellCommands } from './inspection/shell.ts';
import { sshKeyCommands } from './inspection/ssh-key.ts';
import { stackCommands } from './stacks/stack.ts';
import { statusCommands } from './health/status.ts';
import { teamCommands } from './tenancy/team.ts';
import { tokenCommands } from './foundation/token.ts';
import { topCommands } from './inspection/top.ts';
import { upstreamCommands } from './images/upstream.ts';
import { userCommands } from './foundation/user.ts';
import { releaseCommands, versionCommands } from './workloads/version.ts';
import { volumeCommands } from './storage/volume.ts';

/** All commands. Subcommands appear in help in this order. */
export const commandModules: readonly CommandModule[] = [
  deployCommands,
  stackCommands,
  buildCommands,
  runCommands,
  jobCommands,
  rolloutCommands,
  autoscaleCommands,
  cronCommands,
  routeCommands,
  dnsCommands,
  ingressCommands,
  containerCommands,
  logsCommands,
  logForwardCommands,
  notifyCommands,
  cpCommands,
  execCommands,
  shellCommands,
  portForwardCommands,
  sshKeyCommands,
  recordingCommands,
  topCommands,
  statusCommands,
  appCommands,
  versionCommands,
  groupCommands,
  secretCommands,
  volumeCommands,
  dbCommands,
  networkCommands,
  certificateCommands,
  consoleCommands,
  keyCommands,
  backupCommands,
  operationCommands,
  eventCommands,
  auditCommands,
  changesCommands,
  imageCommands,
  namespaceCommands,
  upstreamCommands,
  hostCommands,
  capacityCommands,
  quotaCommands,
  clusterCommands,
  teamCommands,
  meshCommands,
  tokenCommands,
  userCommands,
  oidcCommands,
  contextCommands,
  loginCommands,
  agentCommands,
  doctorCommands,
  completionCommands,
  releaseCommands,
];
