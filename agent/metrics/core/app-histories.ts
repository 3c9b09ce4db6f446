import { limits } from '../../../protocol/limits.ts';
import { type UsageHistory, usageSpanMs } from '../../../protocol/schemas/usage.ts';
import { History, namedColumns, type UsageSample, usageFields, usageSteps } from './history.ts';

const IDLE: UsageSample = [0, 0, 0, 0, 0, 0];

/**
 * Keeps the total usage of each app on one host, so that it outlives the app's containers. Time without containers is recorded as
 * zero. Otherwise, a replica that moves within a step would count in full on both hosts.
 */
export class AppHistories {
  /** By app uid. The app that has been idle for longest comes first. */
  readonly #apps = new Map<string, { readonly history: History; readonly activeAtMs: number }>();

  get(appUid: string): History | undefined {
    return this.#apps.get(appUid)?.history;
  }

  /** Adds one round of samples, with one entry for each running container. */
  add(atMs: number, round: readonly { readonly appUid: string; readonly sample: UsageSample }[]): void {
    const byApp = Map.groupBy(round, ({ appUid }) => appUid);
    for (const [appUid, containers] of byApp) {
      const history = this.get(appUid) ?? idleUntil(atMs);
      const sum = (field: number) => containers.reduce((total, { sample }) => total + (sample[field] ?? 0), 0);
      history.add(atMs, [sum(0), sum(1), sum(2), sum(3), sum(4), sum(5)]);
      this.#apps.delete(appUid);
      this.#apps.set(appUid, { history, activeAtMs: atMs });
    }
    for (const [appUid, { history, activeAtMs }] of this.#apps) {
      if (atMs - activeAtMs > usageSpanMs || this.#apps.size > limits.containersPerHost) this.#apps.delete(appUid);
      else if (!byApp.has(appUid)) history.add(atMs, IDLE);
    }
  }
}

/** Creates a history with zeros from the start of the current longest step. */
function idleUntil(endMs: number): History {
  const [shortest, , longest] = usageSteps;
  const history = new History();
  for (let atMs = endMs - (endMs % longest.stepMs); atMs + shortest.stepMs <= endMs; atMs += shortest.stepMs)
    history.add(atMs, IDLE);
  return history;
}

/** Adds up the histories of several hosts. The newest point is left out if a host is one step behind, because it would show a drop. */
export function totalOf(histories: readonly UsageHistory[], stepMs: number): UsageHistory {
  const times = [...new Set(histories.flatMap(({ atMs }) => atMs))].sort((a, b) => a - b);
  if (histories.some(({ atMs }) => atMs.at(-1) === (times.at(-1) ?? 0) - stepMs)) times.pop();
  const atMs = times.slice(-limits.usagePoints);
  const values = usageFields.map((field) => {
    const sums = new Map<number, number>();
    for (const history of histories)
      for (const [index, at] of history.atMs.entries())
        sums.set(at, (sums.get(at) ?? 0) + (history[field][index] ?? 0));
    return atMs.map((at) => sums.get(at) ?? 0);
  });
  return namedColumns({ stepMs, atMs, values });
}
