import { msg } from '../../../../protocol/messages/message.ts';
import { replicatedOutage } from './databases.ts';
import { byLength, during, isLasting, lengthOf } from './outage-lengths.ts';
import { isStopped, type Stopped } from './outages.ts';
import * as remedies from './remedies.ts';
import type { Finding, MeshState, Outage, Scenario, Workload } from './state.ts';

/** The deployments of each app, by its `stack/name`. */
export type WorkloadsByApp = ReadonlyMap<string, readonly Workload[]>;

const stackOf = (key: string): string => key.slice(0, key.indexOf('/'));

/** Returns the outage of each app that stops as a whole. Most do so when their last ready replica stops, until the first one is back. */
export function appOutagesOf(
  stopped: readonly Stopped[],
  byApp: WorkloadsByApp,
  scenario: Scenario,
): Map<string, Outage> {
  const outages = new Map<string, Outage>();
  for (const [app, own] of groupByApp(stopped)) {
    const ready = (byApp.get(app) ?? []).flatMap(({ replicas }) => replicas.filter(({ isReady }) => isReady));
    // The loss does not stop an app that is down already.
    if (ready.length === 0) continue;
    // A highly available database can stop while some of its replicas run, as during a failover.
    const [ofDatabase] = own.flatMap(({ workload }) => replicatedOutage(workload, scenario) ?? []);
    const [shortest] = own.map(({ outage }) => outage).sort(byLength);
    const losesAllReplicas = ready.every((replica) => isStopped(replica, scenario));
    const outage = ofDatabase ?? (losesAllReplicas ? shortest : undefined);
    if (outage !== undefined) outages.set(app, outage);
  }
  return outages;
}

/** Reports the apps that stop, and the missing replicas that their outage does not explain. */
export function appFindings(stopped: readonly Stopped[], outages: ReadonlyMap<string, Outage>): Finding[] {
  return [...groupByApp(stopped)].flatMap(([app, own]) => {
    const outage = outages.get(app);
    if (outage === undefined) return missingReplicas(app, own);
    const message = msg('whatif.app-stops', { app, length: lengthOf(outage), reason: outage.reason });
    const finding: Finding = { kind: 'app-stops', stack: stackOf(app), subject: app, message, ...during(outage) };
    const returnsAtOnce = own.every((each) => each.outage.until === outage.until);
    return returnsAtOnce ? [finding] : [finding, ...missingReplicas(app, own)];
  });
}

const groupByApp = (stopped: readonly Stopped[]) => Map.groupBy(stopped, ({ workload }) => workload.key);

/** Reports the replicas of an app that do not come back by themselves, with one finding for each reason. */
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

/** Reports the apps that need one that stops, directly or through others. Each gets the longest such outage, unless its own is as long. */
export function dependencyFindings(outages: ReadonlyMap<string, Outage>, { dependents }: MeshState): Finding[] {
  const findings = new Map<string, Finding>();
  const longestFirst = [...outages].sort(([, a], [, b]) => byLength(b, a));
  for (const [cause, outage] of longestFirst) {
    // The loop also visits the apps that it adds.
    const reached = new Set(dependents.get(cause));
    for (const app of reached) {
      for (const next of dependents.get(app) ?? []) reached.add(next);
      const own = outages.get(app);
      const isDownAnyway = own !== undefined && byLength(own, outage) >= 0;
      if (findings.has(app) || isDownAnyway) continue;
      const message = msg('whatif.dependency-stops', { app, cause, length: lengthOf(outage) });
      findings.set(app, { kind: 'dependency-stops', stack: stackOf(app), subject: app, message, ...during(outage) });
    }
  }
  return [...findings.values()];
}

/** Reports each clustered service that loses several peers at once, such as `etcd1` and `etcd2` on one host. */
export function peerFindings(stopped: readonly Stopped[], byApp: WorkloadsByApp, scenario: Scenario): Finding[] {
  if (scenario.survivors.length === 0) return [];
  const keys = new Set(stopped.map(({ workload }) => workload.key));
  return stopped.flatMap(({ workload, outage }) => {
    const { key, app, peers = [] } = workload;
    const apps = [key, ...peers].filter((each) => keys.has(each)).sort();
    // The last of them reports for all.
    if (apps.length < 2 || apps.at(-1) !== key) return [];
    const others = peers.flatMap((peer) => byApp.get(peer) ?? []);
    const message = msg('whatif.peers-together', { apps, count: apps.length, total: peers.length + 1 });
    const remedy = remedies.separatePeer(workload, others, scenario);
    return { kind: 'peers-together', stack: app.stack, subject: key, message, ...during(outage), remedy };
  });
}

/** Reports the cron jobs that the surviving hosts do not start, because they have no majority. */
export function scheduleFindings(workloads: readonly Workload[], { hasMajority, survivors }: Scenario): Finding[] {
  if (hasMajority || survivors.length === 0) return [];
  return workloads
    .filter(({ app }) => app.mode === 'cron' && app.onHostLoss?.replace !== 'always')
    .map(({ key, app }) => ({
      kind: 'schedule-stops',
      severity: 'warning',
      stack: app.stack,
      subject: key,
      message: msg('whatif.schedule-stops', { app: key }),
      remedy: remedies.replaceAlways(key),
    }));
}
