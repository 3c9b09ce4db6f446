import type { HostId } from '../../../../protocol/ids.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { formatDuration } from '../../../../protocol/units.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { Bids } from './bids.ts';
import { replicatedOutage, replicationRemedy, survivingReplicasOf } from './databases.ts';
import { findOutages, isStopped, type Stopped } from './outages.ts';
import * as remedies from './remedies.ts';
import type { Finding, LocalVolume, MeshState, Outage, PublicName, Scenario, Workload } from './state.ts';

const severities = ['critical', 'warning', 'info'];
const kinds = [
  'peers-together',
  'app-stops',
  'volume',
  'replicas-missing',
  'name',
  'dependency-stops',
  'schedule-stops',
];
const lengths = ['replaced', 'failover', 'uncertain', 'host-returns'];

const isLasting = ({ estimatedMs }: Outage): boolean => estimatedMs === undefined;
const byLength = (a: Outage, b: Outage): number =>
  (a.estimatedMs ?? Number.MAX_SAFE_INTEGER) - (b.estimatedMs ?? Number.MAX_SAFE_INTEGER) ||
  lengths.indexOf(a.until) - lengths.indexOf(b.until);
const stackOf = (key: string): string => key.slice(0, key.indexOf('/'));

function lengthOf({ until, estimatedMs }: Outage): Message {
  if (estimatedMs !== undefined) return msg('whatif.for-about', { time: formatDuration(estimatedMs) });
  return until === 'uncertain' ? msg('whatif.maybe-until-return') : msg('whatif.until-return');
}

/** Returns the fields of a finding that follow from an outage. */
function during(outage: Outage): Pick<Finding, 'severity' | 'until' | 'estimatedMs' | 'remedy'> {
  const { until, estimatedMs, remedy } = outage;
  return estimatedMs === undefined
    ? { severity: 'critical', until, remedy }
    : { severity: 'warning', until, estimatedMs, remedy };
}

/** Reports the replicas of an app that do not come back by themselves. */
function missingReplicas(app: string, stopped: readonly Stopped[]): Finding[] {
  const lasting = stopped.filter(({ outage, workload }) => isLasting(outage) && workload.app.mode !== 'global');
  const alike = Map.groupBy(lasting, ({ outage }) => `${outage.reason.code} ${outage.remedy.command}`);
  return [...alike.values()].flatMap(([first, ...rest]) => {
    if (first === undefined) return [];
    const { outage, isUnplaced } = first;
    const count = rest.reduce((sum, each) => sum + each.count, first.count);
    const message = msg('whatif.replicas-missing', { app, count, length: lengthOf(outage), reason: outage.reason });
    const fields = { stack: stackOf(app), subject: app, replicas: count, message };
    return { kind: 'replicas-missing', ...fields, ...during(outage), severity: isUnplaced ? 'critical' : 'warning' };
  });
}

/** Reports the apps that keep running, but need one that stops, directly or through others. */
function dependentsOf(outages: ReadonlyMap<string, Outage>, { dependents }: MeshState): Finding[] {
  const findings = new Map<string, Finding>();
  for (const [cause, outage] of [...outages].sort(([, a], [, b]) => byLength(b, a))) {
    const reached = new Set(dependents.get(cause));
    for (const app of reached) {
      for (const next of dependents.get(app) ?? []) reached.add(next);
      const own = outages.get(app);
      if (findings.has(app) || (own !== undefined && byLength(own, outage) >= 0)) continue;
      const message = msg('whatif.dependency-stops', { app, cause, length: lengthOf(outage) });
      findings.set(app, { kind: 'dependency-stops', stack: stackOf(app), subject: app, message, ...during(outage) });
    }
  }
  return [...findings.values()];
}

function nameFindings(route: PublicName, outages: ReadonlyMap<string, Outage>, scenario: Scenario): Finding[] {
  const { name, stack, apps, fallbackApp, targets, needsIngress, dnsZone } = route;
  const { lost, survivors, losesIngress } = scenario;
  const findings: Finding[] = [];
  const base = { kind: 'name', stack, subject: name } as const;
  const hasFallback = fallbackApp !== undefined && !outages.has(fallbackApp);
  const app = apps.find((each, at) => outages.has(each) && (at > 0 || !hasFallback));
  const outage = app && outages.get(app);
  if (outage) {
    const message = msg('whatif.name-app-stops', { name, app, length: lengthOf(outage) });
    findings.push({ ...base, message, ...during(outage) });
  }
  if (survivors.length === 0) return findings;
  const dark = { ...base, severity: 'critical', until: 'host-returns' } as const;
  if (needsIngress && losesIngress)
    findings.push({ ...dark, message: msg('whatif.name-no-ingress', { name }), remedy: remedies.allIngressHosts });
  if (dnsZone !== undefined && dnsZone.nameServers.length > 0) {
    if (survivors.some(({ id }) => dnsZone.nameServers.includes(id))) return findings;
    const message = msg('whatif.name-no-name-server', { name, zone: dnsZone.name });
    return [...findings, { ...dark, message, remedy: remedies.addNameServer(dnsZone.name) }];
  }
  // The records at a provider change only while the mesh has a majority.
  if (dnsZone !== undefined && scenario.hasMajority) return findings;
  const remedy = dnsZone === undefined ? remedies.dnsRemedy(route) : remedies.addMembers;
  const count = targets.filter((hostIds) => hostIds.length > 0 && hostIds.every((hostId) => lost.has(hostId))).length;
  if (count === 0) return findings;
  const isServing = (hostId: HostId) =>
    survivors.some(({ id, isIngress }) => id === hostId && (isIngress || !needsIngress));
  if (targets.flat().some(isServing)) {
    const message = msg('whatif.name-dns-partly', { name, count, total: targets.length });
    findings.push({ ...dark, severity: 'warning', message, remedy });
  } else findings.push({ ...dark, message: msg('whatif.name-dns-only', { name }), remedy });
  return findings;
}

function volumeFinding(volume: LocalVolume, canMove: boolean, scenario: Scenario): Finding {
  const { key, stack, copies, isOfGlobalApp } = volume;
  const survives = (hostId: HostId) => scenario.survivors.some(({ id }) => id === hostId);
  const [newest] = copies
    .filter(({ hostIds }) => hostIds?.some(survives) ?? true)
    .sort((a, b) => compareText(b.takenAt, a.takenAt));
  const canHaveStandby = canMove && !isOfGlobalApp;
  const base = {
    kind: 'volume',
    stack,
    subject: key,
    remedy: remedies.copyElsewhere(volume, scenario, canHaveStandby),
  } as const;
  if (newest === undefined) return { ...base, severity: 'critical', message: msg('whatif.no-copy', { volume: key }) };
  const { kind, takenAt } = newest;
  const copy = {
    standby: msg('whatif.copy-standby'),
    'off-site': msg('whatif.copy-off-site'),
    backup: msg('whatif.copy-backup'),
  }[kind];
  const age = formatDuration(scenario.state.nowMs - Date.parse(takenAt));
  return {
    ...base,
    severity: 'info',
    copy: { kind, takenAt },
    message: msg('whatif.newest-copy', { volume: key, copy, age }),
    ...(kind === 'standby' && { remedy: { text: msg('whatif.shorter-interval', { volume: key }) } }),
  };
}

/** Predicts the loss of hosts from one copy of the mesh's state. */
export class Predictor {
  readonly #state: MeshState;
  readonly #bids = new Bids();
  readonly #byApp: ReadonlyMap<string, readonly Workload[]>;
  readonly #previews: ReadonlySet<string | undefined>;
  /** The workloads with a replica or a volume on each host. Those under `pending` concern every loss. */
  readonly #byHost = new Map<HostId | 'pending', Set<Workload>>();

  constructor(state: MeshState) {
    this.#state = state;
    this.#byApp = Map.groupBy(state.workloads, ({ key }) => key);
    this.#previews = new Set(state.workloads.flatMap(({ app, isPreview }) => (isPreview ? app.stack : [])));
    for (const workload of state.workloads)
      for (const { hostId, volumeHost, isPending } of workload.replicas)
        for (const at of [hostId, volumeHost, isPending ? ('pending' as const) : undefined])
          if (at !== undefined) this.#byHost.set(at, (this.#byHost.get(at) ?? new Set()).add(workload));
  }

  /** Reports each clustered service that loses several peers at once. */
  #peersTogether(stopped: readonly Stopped[], scenario: Scenario): Finding[] {
    const keys = new Set(stopped.map(({ workload }) => workload.key));
    return stopped.flatMap(({ workload, outage }) => {
      const { key, app, peers = [] } = workload;
      const apps = [key, ...peers].filter((each) => keys.has(each)).sort();
      if (apps.length < 2 || apps.at(-1) !== key || scenario.survivors.length === 0) return [];
      const others = peers.flatMap((peer) => this.#byApp.get(peer) ?? []);
      const message = msg('whatif.peers-together', { apps, count: apps.length, total: peers.length + 1 });
      const remedy = remedies.separatePeer(workload, others, scenario);
      return { kind: 'peers-together', stack: app.stack, subject: key, message, ...during(outage), remedy };
    });
  }

  /** Returns the findings, the most severe first. It yields often, so that the caller can pause. */
  *predict(lost: ReadonlySet<HostId>): Generator<void, Finding[]> {
    const state = this.#state;
    const survivors = state.hosts.filter(({ id }) => !lost.has(id));
    const losesIngress =
      state.hosts.some(({ isIngress }) => isIngress) && !survivors.some(({ isIngress }) => isIngress);
    const scenario = { state, lost, survivors, losesIngress, hasMajority: 2 * survivors.length > state.memberCount };
    const affected = scenario.hasMajority
      ? [...new Set([...lost, 'pending' as const].flatMap((at) => [...(this.#byHost.get(at) ?? [])]))]
      : state.workloads;
    const findings: Finding[] = [];
    const outages = new Map<string, Outage>();
    const stopped = (yield* findOutages(scenario, affected, this.#bids)).map((each) => {
      const remedy = replicationRemedy(each.workload, scenario, this.#bids);
      return remedy ? { ...each, outage: { ...each.outage, remedy } } : each;
    });
    for (const [app, own] of Map.groupBy(stopped, ({ workload }) => workload.key)) {
      const ready = (this.#byApp.get(app) ?? []).flatMap(({ replicas }) => replicas.filter(({ isReady }) => isReady));
      const [replicated] = own.flatMap(({ workload }) => replicatedOutage(workload, scenario) ?? []);
      const outage = replicated ?? own.map((each) => each.outage).sort(byLength)[0];
      const stops =
        outage !== undefined &&
        ready.length > 0 &&
        (replicated !== undefined || ready.every((each) => isStopped(each, scenario)));
      if (stops) {
        outages.set(app, outage);
        const message = msg('whatif.app-stops', { app, length: lengthOf(outage), reason: outage.reason });
        findings.push({ kind: 'app-stops', stack: stackOf(app), subject: app, message, ...during(outage) });
      }
      if (!stops || own.some((each) => each.outage.until !== outage.until)) findings.push(...missingReplicas(app, own));
    }
    findings.push(...dependentsOf(outages, state), ...this.#peersTogether(stopped, scenario));
    yield;
    for (const name of state.names) findings.push(...nameFindings(name, outages, scenario));
    for (const volume of state.volumes.values()) {
      if (!volume.hasData || !lost.has(volume.hostId)) continue;
      const users = affected.filter(({ replicas }) =>
        replicas.some((r) => r.volumes.some(({ key }) => key === volume.key)),
      );
      // The other replicas have the data. If all are lost, one finding stands for all of their volumes.
      const database = users.find(({ postgres }) => postgres?.isReplicated);
      if (database && (survivingReplicasOf(database, scenario) > 0 || volume.key !== database.postgres?.volume))
        continue;
      const [remedy] = users.flatMap((user) => replicationRemedy(user, scenario, this.#bids) ?? []);
      const canMove = !database && users.every((user) => survivors.some((host) => this.#bids.of(user, host).slots > 0));
      const finding = volumeFinding(volume, canMove && !users.some(({ peers }) => peers?.length), scenario);
      findings.push({ ...finding, ...(remedy && { remedy }) });
      yield;
    }
    for (const { key, app } of scenario.hasMajority || survivors.length === 0 ? [] : affected) {
      if (app.mode !== 'cron' || app.onHostLoss?.replace === 'always') continue;
      const fields = { stack: app.stack, subject: key, message: msg('whatif.schedule-stops', { app: key }) };
      findings.push({ kind: 'schedule-stops', severity: 'warning', ...fields, remedy: remedies.replaceAlways(key) });
    }
    // A preview is disposable, so its loss never needs action.
    const rated = findings.map((each) =>
      each.severity === 'critical' && this.#previews.has(each.stack) ? { ...each, severity: 'warning' as const } : each,
    );
    return rated.sort(
      (a, b) =>
        severities.indexOf(a.severity) - severities.indexOf(b.severity) ||
        kinds.indexOf(a.kind) - kinds.indexOf(b.kind) ||
        compareText(a.subject, b.subject),
    );
  }
}
