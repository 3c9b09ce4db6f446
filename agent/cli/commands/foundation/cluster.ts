import type { Command } from 'commander';
import { isInCluster } from '../../../../protocol/foundation/private-cluster.ts';
import type { Cluster } from '../../../../protocol/schemas/foundation/cluster.ts';
import { forFlag, usageError } from '../../cli-error.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { option, repeatable } from '../../flags/option.ts';
import { parseConstraint } from '../../parse/container.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { count, selectorText } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';

/** The implicit cluster of every mesh. The API has no record for it. */
const ALL_HOSTS: Cluster = { name: 'default', selector: [], createdAt: '' };

interface ClusterFlags {
  readonly selector?: readonly string[];
  readonly allHosts?: boolean;
  readonly description?: string;
  readonly cpuOvercommit?: number;
  readonly addHost?: readonly string[];
  readonly removeHost?: readonly string[];
  readonly team?: string;
}

export const clusterCommands: CommandModule = {
  parent: 'host',
  add: addCluster,
  listings: [{ command: 'host cluster ls', collections: ['clusters'], completes: ['cluster'] }],
};

function addCluster(parent: Command, handle: Handle): void {
  const cluster = parent
    .command('cluster')
    .description("Manage clusters (named sets of hosts; 'default' is all hosts)");
  handle(cluster.command('ls').description('List clusters'), listClusters);
  const set = cluster
    .command('set')
    .description('Create or update a cluster; omitted settings are unchanged')
    .argument('<cluster>');
  handle(
    set
      .addOption(repeatable('-s, --selector <rule>', 'Select hosts by label, such as zone==a'))
      .option('--all-hosts', 'Remove the selector, so that the cluster includes all hosts')
      .addOption(
        option(
          '--cpu-overcommit <ratio>',
          'Cores that can be reserved for each real core: 1 to 16 (default: 1)',
          parseRatio,
        ),
      )
      .option('--description <text>', 'Description of the cluster')
      .addOption(repeatable('--add-host <host>', 'Request a host for a private cluster; as a mesh admin, add it'))
      .addOption(repeatable('--remove-host <host>', 'Remove a host, or the request for it, from a private cluster')),
    setCluster,
  );
  handle(cluster.command('show').description('Show a cluster and its hosts').argument('<cluster>'), showCluster);
  handle(
    withConfirmFlags(
      cluster.command('rm').description('Remove a cluster; its hosts are not affected').argument('<cluster>'),
    ),
    removeCluster,
  );
}

function parseRatio(text: string): number {
  const ratio = Number(text);
  if (!(ratio >= 1 && ratio <= 16)) throw usageError(`invalid ratio '${text}': expected a number from 1 to 16`);
  return ratio;
}

async function listClusters(session: Session): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'CLUSTER', cell: (cluster) => cluster.name },
      { title: 'HOSTS', cell: selectorText },
      { title: 'DESCRIPTION', cell: (cluster) => cluster.description },
    ],
    await api.list('listClusters'),
    (cluster) => cluster.name,
    "no clusters other than 'default' (all hosts); to create one: shoal host cluster set NAME --selector zone==a",
  );
}

async function setCluster(session: Session, flags: ClusterFlags, args: readonly string[]): Promise<void> {
  const cluster = parseName(positionals(args)[0], 'cluster');
  const { addHost = [], removeHost = [], selector, allHosts, description, cpuOvercommit, team } = flags;
  // Hosts alone do not create a cluster, because its name may be a typo.
  const hasSettings = (selector ?? allHosts ?? description ?? cpuOvercommit ?? team) !== undefined;
  if (hasSettings || addHost.length + removeHost.length === 0) await putCluster(session, cluster, flags);
  const api = await session.api();
  for (const host of addHost) {
    const result = await api.call('addClusterHost', { params: { cluster, host } });
    const requested = `host ${host} requested; a mesh admin approves it with: shoal host cluster set ${cluster} --add-host ${host}`;
    session.done(result.isApproved ? `host ${host} added to cluster ${cluster}` : requested, result);
  }
  for (const host of removeHost) {
    await api.call('removeClusterHost', { params: { cluster, host } });
    session.done(`host ${host} removed from cluster ${cluster}`);
  }
}

async function putCluster(session: Session, name: string, flags: ClusterFlags): Promise<void> {
  const { selector, allHosts, description, cpuOvercommit } = flags;
  if (allHosts === true && selector !== undefined)
    throw usageError('--all-hosts and --selector cannot be used together');
  const api = await session.api();
  const params = { cluster: name };
  const { item: before, etag } = await api.find('getCluster', { params });
  const change = {
    selector:
      allHosts === true ? [] : (selector?.map(forFlag('--selector', parseConstraint)) ?? before?.selector ?? []),
    description,
    cpuOvercommit,
  };
  const { status, body } = await api.send('putCluster', { params, body: change, ifMatch: etag });
  session.done(`cluster ${name} ${status === 201 ? 'created' : 'updated'}`, body);
  session.suggest(`shoal host cluster show ${name}`);
}

async function showCluster(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const api = await session.api();
  const [name] = positionals(args);
  const cluster = name === 'default' ? ALL_HOSTS : await api.call('getCluster', { params: { cluster: name } });
  const hosts = (await api.list('listHosts')).filter((host) => isInCluster(host.labels, cluster));
  if (session.options.json === true) return session.json({ ...cluster, hosts: hosts.map((host) => host.name) });
  const fields = [
    ['cluster', cluster.name],
    ['description', cluster.description],
    ['selector', selectorText(cluster)],
    ['cpu overcommit', cluster.cpuOvercommit?.toString()],
    [
      'hosts',
      `${count(hosts.length, 'host')}: ${hosts
        .map((host) => host.name)
        .sort()
        .join(' ')}`,
    ],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
}

async function removeCluster(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [name] = positionals(args);
  await confirm(session, flags, name, `This removes the cluster ${name}.`);
  const api = await session.api();
  await api.call('deleteCluster', { params: { cluster: name } });
  session.done(`cluster ${name} removed`);
}
