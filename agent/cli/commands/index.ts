import type { CommandModule } from '../command-module.ts';

/** A command module, and the names and aliases of the top-level commands that it adds or adds to. */
type Entry = readonly [names: readonly string[], load: () => Promise<CommandModule>];

/** All commands. Subcommands appear in help in this order. */
const commandEntries: readonly Entry[] = [
  [['deploy'], async () => (await import('./workloads/deploy.ts')).deployCommands],
  [['up', 'stack'], async () => (await import('./stacks/stack.ts')).stackCommands],
  [['build'], async () => (await import('./stacks/build.ts')).buildCommands],
  [['run'], async () => (await import('./inspection/run.ts')).runCommands],
  [['job'], async () => (await import('./inspection/job.ts')).jobCommands],
  [['upgrade', 'rollback', 'restart', 'rollout'], async () => (await import('./workloads/rollout.ts')).rolloutCommands],
  [['stop', 'start'], async () => (await import('./stacks/power.ts')).powerCommands],
  [['app'], async () => (await import('./stacks/autoscale.ts')).autoscaleCommands],
  [['route'], async () => (await import('./traffic/route.ts')).routeCommands],
  [['dns'], async () => (await import('./traffic/dns.ts')).dnsCommands],
  [['ps', 'container'], async () => (await import('./workloads/container.ts')).containerCommands],
  [['logs'], async () => (await import('./inspection/logs.ts')).logsCommands],
  [['notify'], async () => (await import('./health/alerts.ts')).notifyCommands],
  [['container'], async () => (await import('./inspection/cp.ts')).cpCommands],
  [['exec'], async () => (await import('./inspection/exec.ts')).execCommands],
  [['container'], async () => (await import('./inspection/shell.ts')).shellCommands],
  [['container'], async () => (await import('./inspection/port-forward.ts')).portForwardCommands],
  [['user'], async () => (await import('./inspection/ssh-key.ts')).sshKeyCommands],
  [['top'], async () => (await import('./inspection/top.ts')).topCommands],
  [['status'], async () => (await import('./health/status.ts')).statusCommands],
  [['app', 'ls', 'scale'], async () => (await import('./workloads/app.ts')).appCommands],
  [['app'], async () => (await import('./workloads/version.ts')).versionCommands],
  [['secret'], async () => (await import('./workloads/secret.ts')).secretCommands],
  [['volume'], async () => (await import('./storage/volume.ts')).volumeCommands],
  [['db'], async () => (await import('./data/db.ts')).dbCommands],
  [['network'], async () => (await import('./traffic/network.ts')).networkCommands],
  [['cert'], async () => (await import('./traffic/certificate.ts')).certificateCommands],
  [['mesh'], async () => (await import('./foundation/key.ts')).keyCommands],
  [['mesh'], async () => (await import('./health/record.ts')).recordCommands],
  [['backup'], async () => (await import('./data/backup.ts')).backupCommands],
  [['restore'], async () => (await import('./data/restore.ts')).restoreCommands],
  [['op'], async () => (await import('./foundation/operation.ts')).operationCommands],
  [['event'], async () => (await import('./foundation/event.ts')).eventCommands],
  [['audit'], async () => (await import('./foundation/audit.ts')).auditCommands],
  [['event'], async () => (await import('./foundation/changes.ts')).changesCommands],
  [['image'], async () => (await import('./images/image.ts')).imageCommands],
  [['image'], async () => (await import('./images/namespace.ts')).namespaceCommands],
  [['host', 'node'], async () => (await import('./foundation/host.ts')).hostCommands],
  [['adopt'], async () => (await import('./fleet/adopt.ts')).adoptCommands],
  [['host', 'node'], async () => (await import('./workloads/capacity.ts')).capacityCommands],
  [['host', 'node'], async () => (await import('./foundation/cluster.ts')).clusterCommands],
  [['team'], async () => (await import('./tenancy/team.ts')).teamCommands],
  [['mesh'], async () => (await import('./foundation/mesh.ts')).meshCommands],
  [['token'], async () => (await import('./foundation/token.ts')).tokenCommands],
  [['user'], async () => (await import('./foundation/user.ts')).userCommands],
  [['context'], async () => (await import('./foundation/context.ts')).contextCommands],
  [['login', 'logout'], async () => (await import('./foundation/login.ts')).loginCommands],
  [['agent'], async () => (await import('./foundation/agent.ts')).agentCommands],
  [['agent'], async () => (await import('./data/mesh-restore.ts')).meshRestoreCommands],
  [['doctor'], async () => (await import('./health/doctor.ts')).doctorCommands],
  [['export', 'apply'], async () => (await import('./stacks/config.ts')).configCommands],
  [['mcp'], async () => (await import('./foundation/mcp.ts')).mcpCommands],
  // It has no name here, because it needs all other commands.
  [[], async () => (await import('./foundation/completion.ts')).completionCommands],
  [['version'], async () => (await import('./workloads/version.ts')).shoalVersionCommands],
  [
    ['backup', 'host', 'node', 'notify', 'image', 'mesh', 'stack', 'volume', 'dns', 'setting'],
    async () => (await import('./foundation/resources.ts')).resourceCommands,
  ],
];

/** Loads the modules of one top-level command. For any other name, such as `help` or a typo, it loads all modules. */
export function loadCommands(name = ''): Promise<CommandModule[]> {
  const named = commandEntries.filter(([names]) => names.includes(name));
  return Promise.all((named.length > 0 ? named : commandEntries).map(([, load]) => load()));
}
