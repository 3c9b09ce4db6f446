import type { HostId } from '../../../../protocol/ids.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import type { WorkloadsByApp } from './app-findings.ts';
import { appFindings, appOutagesOf, dependencyFindings, peerFindings, scheduleFindings } from './app-findings.ts';
import { Bids } from './bids.ts';
import { replicationRemedy } from './databases.ts';
import { nameFindings } from './name-findings.ts';
import { findOutages, type Stopped } from './outages.ts';
import type { Finding, MeshState, Scenario, Workload } from './state.ts';
import { volumeFindings } from './volume-findings.ts';

/*
 * Predicts what users would notice if some hosts were lost. It first finds the replicas that stop, and derives the findings from them.
 *
 * - An app stops if all its ready replicas do. The apps that depend on it and its public names then fail for as long.
 * - An outage that ends by itself is a warning. One that may last until the host returns is critical, and so is data without a copy.
 * - A preview is disposable, so nothing about it is critical.
 * - While the survivors are a majority, only the apps on the lost hosts, and those that wait for a host, are affected. Otherwise all are.
 */

/** The order of the findings. */
const SEVERITIES = ['critical', 'warning', 'info'];
const KINDS = [
  'peers-together',
  'app-stops',
  'volume',
  'replicas-missing',
  'name',
  'dependency-stops',
  'schedule-stops',
];

/** Predicts the loss of hosts from one copy of the mesh's state. */
export class Predictor {
  readonly #state: MeshState;
  readonly #bids = new Bids();
  readonly #byApp: WorkloadsByApp;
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

  /** Returns the findings, the most severe first. It yields often, so that the caller can pause. */
  *predict(lost: ReadonlySet<HostId>): Generator<void, Finding[]> {
    const state = this.#state;
    const scenario = scenarioOf(state, lost);
    const affected = this.#affectedBy(scenario);
    const stopped = (yield* findOutages(scenario, affected, this.#bids)).map((each) =>
      this.#withReplicationRemedy(each, scenario),
    );
    const outages = appOutagesOf(stopped, this.#byApp, scenario);
    const ofApps = [
      ...appFindings(stopped, outages),
      ...dependencyFindings(outages, state),
      ...peerFindings(stopped, this.#byApp, scenario),
    ];
    yield;
    const ofNames = state.names.flatMap((name) => nameFindings(name, outages, scenario));
    const ofVolumes = yield* volumeFindings(affected, scenario, this.#bids);
    const findings = [...ofApps, ...ofNames, ...ofVolumes, ...scheduleFindings(affected, scenario)];
    return findings.map((finding) => this.#softenedForPreview(finding)).sort(mostSevereFirst);
  }

  #affectedBy({ lost, hasMajority }: Scenario): readonly Workload[] {
    if (!hasMajority) return this.#state.workloads;
    const places = [...lost, 'pending' as const];
    return [...new Set(places.flatMap((place) => [...(this.#byHost.get(place) ?? [])]))];
  }

  /** For a database that could be highly available, that is a better remedy than the general one. */
  #withReplicationRemedy(stopped: Stopped, scenario: Scenario): Stopped {
    const remedy = replicationRemedy(stopped.workload, scenario, this.#bids);
    return remedy ? { ...stopped, outage: { ...stopped.outage, remedy } } : stopped;
  }

  #softenedForPreview(finding: Finding): Finding {
    const isSoftened = finding.severity === 'critical' && this.#previews.has(finding.stack);
    return isSoftened ? { ...finding, severity: 'warning' } : finding;
  }
}

function scenarioOf(state: MeshState, lost: ReadonlySet<HostId>): Scenario {
  const survivors = state.hosts.filter(({ id }) => !lost.has(id));
  const losesIngress = state.hosts.some(({ isIngress }) => isIngress) && !survivors.some(({ isIngress }) => isIngress);
  return { state, lost, survivors, losesIngress, hasMajority: 2 * survivors.length > state.memberCount };
}

const mostSevereFirst = (a: Finding, b: Finding): number =>
  SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity) ||
  KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind) ||
  compareText(a.subject, b.subject);
