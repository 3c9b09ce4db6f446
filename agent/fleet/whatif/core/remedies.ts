import { PRIVATE_CLUSTER_LABEL } from '../../../../protocol/foundation/private-cluster.ts';
import { shellQuote } from '../../../../protocol/foundation/shell-quote.ts';
import { WORKER_LABEL } from '../../../../protocol/foundation/worker-labels.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { match } from '../../../foundation/hosts/core/constraints.ts';
import { isWithin } from '../../../traffic/dns/core/zones.ts';
import { refuseAsUnsuitable } from '../../../workloads/placement/core/filter.ts';
import { bidOf, freeBytesOf } from './bids.ts';
import type { LiveHost, LocalVolume, PublicName, Remedy, Scenario, Workload } from './state.ts';

const word = (text: string): string => (/^[\w./:@=-]+$/.test(text) ? text : shellQuote(text));

export const addHost: Remedy = { text: msg('whatif.add-host'), command: 'shoal host add' };
export const addMembers: Remedy = { text: msg('whatif.add-members'), command: 'shoal host add' };
export const allIngressHosts: Remedy = {
  text: msg('whatif.all-ingress'),
  command: 'shoal setting set ingress --unset selector',
};

/** Returns how to add a host like those that can run a workload now: in its cluster, and a worker if only workers suit it. */
function addHostFor({ requirement, selector, deployment: { cluster } }: Workload, { state }: Scenario): Remedy {
  const suitable = state.hosts.filter((host) => refuseAsUnsuitable(host, requirement, selector) === undefined);
  const isForWorkers = suitable.length > 0 && suitable.every(({ labels }) => labels[WORKER_LABEL] !== undefined);
  const flags = `${isForWorkers ? ' --worker' : ''}${cluster === 'default' ? '' : ` --cluster ${cluster}`}`;
  return { ...addHost, command: `${addHost.command}${flags}` };
}

export const replaceAlways = (app: string): Remedy => ({
  text: msg('whatif.replace-always'),
  command: `shoal app set ${app} --on-host-loss always`,
});

export const allowFailover = (volumes: readonly string[]): Remedy => ({
  text: msg('whatif.allow-failover'),
  command: volumes.map((volume) => `shoal volume set ${volume} --failover`).join(' && '),
});

export const uncordon = ({ name, drainedBy }: LiveHost): Remedy => ({
  text: msg('whatif.uncordon', { host: name }),
  command: drainedBy === undefined ? `shoal host uncordon ${name}` : `shoal host drain ${name} --cancel`,
});

export const updateStandby = (volume: string): Remedy => ({ text: msg('whatif.update-standby', { volume }) });

/** The remedy for every name whose DNS records lead to a lost host. */
export function dnsRemedy({ name: route, suggestedDnsZone }: PublicName): Remedy {
  if (suggestedDnsZone === undefined) return { text: msg('whatif.dns-provider') };
  const { name: zone, isServed } = suggestedDnsZone;
  const [name = route] = route.split('/');
  if (isWithin(name, zone)) return { text: msg('whatif.dns-delegate', { zone }), command: `shoal dns set ${zone}` };
  return isServed
    ? { text: msg('whatif.dns-cname', { name, zone }) }
    : { text: msg('whatif.dns-serve', { name, zone }), command: `shoal dns set ${zone}` };
}

export const addNameServer = (zone: string): Remedy => ({ text: msg('whatif.dns-name-servers', { zone }) });

/** Returns an app with which a workload must share a host. */
export const companionOf = ({ requirement }: Workload): string | undefined =>
  requirement.affinity?.find(({ rule, required }) => required && rule === 'with')?.app;

/** Returns what avoids the short interruption of an app whose replicas are replaced. */
export function addReplica(workload: Workload): Remedy {
  const { key, deployment, isSingleWriter } = workload;
  if (isSingleWriter) return { text: msg('whatif.single-writer') };
  const companion = companionOf(workload);
  if (companion !== undefined) return { text: msg('whatif.add-companion', { companion }) };
  if (workload.tied?.length) return { text: msg('whatif.untie', { apps: workload.tied }) };
  const { cluster, replicas, autoscale } = deployment;
  const wanted = replicas + 1;
  const command = autoscale
    ? `shoal app autoscale set ${key} --min ${wanted} --max ${Math.max(wanted, autoscale.max)}`
    : `shoal scale ${key} ${wanted}`;
  return {
    text: msg('whatif.add-replica'),
    command: cluster === 'default' ? command : `${command} --cluster ${cluster}`,
  };
}

/** Returns what takes an app to a host that has none of its peers. */
export function separatePeer(workload: Workload, peers: readonly Workload[], { survivors }: Scenario): Remedy {
  const { key, requirement, replicas } = workload;
  const others = peers.flatMap((peer) => peer.replicas);
  const own = replicas.flatMap(({ volumes }) => volumes.map((volume) => volume.key));
  const host = survivors
    .filter(({ id }) => others.every(({ hostId, volumeHost }) => (volumeHost ?? hostId) !== id))
    .find((each) => bidOf(workload, requirement, each).slots > 0)?.name;
  const isShared = others.some(({ volumes }) => volumes.some((volume) => own.includes(volume.key)));
  if (host === undefined || isShared) return { text: msg('whatif.add-peer-host') };
  const command = own[0] ? `shoal volume move ${own[0]} --to ${host}` : `shoal restart ${key}`;
  return { text: msg('whatif.move-peer', { app: key, host }), command };
}

/** Returns what makes a volume fail over by itself. */
export function autoFailover({ key, failover }: LocalVolume, { hasMajority }: Scenario): Remedy {
  if (!hasMajority) return addMembers;
  const command = `shoal volume set ${key}${failover ? '' : ' --standby 1m'} --auto-failover`;
  return { text: msg('whatif.auto-failover'), command };
}

/** Returns what gives a volume a recent copy that survives. */
export function copyElsewhere(volume: LocalVolume, scenario: Scenario, canHaveStandby: boolean): Remedy {
  const { key, failover } = volume;
  if (scenario.survivors.length === 0)
    return scenario.state.hasBackupTarget
      ? { text: msg('whatif.back-up-off-site') }
      : { text: msg('whatif.add-target') };
  if (failover !== undefined || !canHaveStandby)
    return { text: msg('whatif.back-up'), command: `shoal backup create ${volume.stack}` };
  return scenario.hasMajority
    ? autoFailover(volume, scenario)
    : { text: msg('whatif.standby'), command: `shoal volume set ${key} --standby 1m` };
}

const suitableHosts = ({ requirement, selector }: Workload, { survivors }: Scenario): LiveHost[] =>
  survivors.filter((host) => refuseAsUnsuitable(host, requirement, selector) === undefined);

/** Returns what lets a workload run on a host that its labels rule out. A label that a host already has is never changed. */
function allowAnotherHost(workload: Workload, scenario: Scenario): Remedy {
  const { key, requirement, selector } = workload;
  for (const host of scenario.survivors) {
    const added = requirement.constraints
      .filter((rule) => !match(host.labels, [rule]).ok && (rule.op === '==' || rule.op === 'in'))
      .filter(({ label }) => !host.labels[label] && label !== PRIVATE_CLUSTER_LABEL && label !== WORKER_LABEL)
      .map(({ label, values: [value = ''] }) => [label, value] as const);
    const labels = { ...host.labels, ...Object.fromEntries(added) };
    if (refuseAsUnsuitable({ ...host, labels }, requirement, selector) !== undefined) continue;
    const pairs = added.map((pair) => `--label ${word(pair.join('='))}`).join(' ');
    return { text: msg('whatif.label', { host: host.name }), command: `shoal host set ${host.name} ${pairs}` };
  }
  const isPinned = requirement.constraints.some(({ label }) => label === 'host' || label === 'zone');
  return isPinned ? { text: msg('whatif.unpin', { app: key }) } : addHostFor(workload, scenario);
}

/** Returns what makes room for the replicas of a workload. */
export function makeRoom(workload: Workload, scenario: Scenario): Remedy {
  const { key, requirement, deployment, localImages } = workload;
  if (scenario.survivors.length === 0) return addHost;
  const suitable = suitableHosts(workload, scenario);
  if (suitable.length === 0) return allowAnotherHost(workload, scenario);
  // Quotes are slow, so only hosts with enough memory are asked.
  const roomy = suitable.filter((host) => freeBytesOf(host) >= requirement.memoryReservationBytes);
  const image = roomy
    .values()
    .filter(({ images }) => localImages.some((each) => !images.includes(each)))
    .map((host) => bidOf(workload, requirement, host).missingImage)
    .find(Boolean);
  if (image) {
    const target = `${scenario.state.registryHost}/${key}:latest`;
    const push = `docker tag ${word(image)} ${target} && docker push ${target}`;
    const isMain = image === requirement.image || image === `${requirement.image}:latest`;
    const cluster = deployment.cluster === 'default' ? '' : ` --cluster ${deployment.cluster}`;
    const command = `${push} && shoal deploy ${key} --image ${target}${cluster}`;
    return { text: msg('whatif.push-image', { image }), ...(isMain && { command }) };
  }
  const cordoned = roomy.find(
    (host) => host.cordoned && !host.drainedBy && bidOf(workload, requirement, { ...host, cordoned: false }).slots > 0,
  );
  return cordoned ? uncordon(cordoned) : addHostFor(workload, scenario);
}
