import { isCrashLooping } from '../../../../protocol/crash-loop.ts';
import { isJob } from '../../../../protocol/run-state.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { AppOperation, Decision } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { containerState } from '../../../format/state.ts';

/** Lists the failing containers of an app. A crash loop also counts between its crashes. */
export function failingContainers(app: App, containers: readonly Container[], nowMs: number): readonly Container[] {
  if (isJob(app) || app.state === 'deleting') return [];
  const isServing = (one: Container): boolean => containerState(one).tone === 'ok' && !isCrashLooping(one, nowMs);
  const slotOf = ({ cluster, version, replica }: Container): string => `${cluster} ${version} ${replica}`;
  const served = new Set(containers.filter(isServing).map(slotOf));
  return containers
    .filter((one) => {
      const { phase, lastCrash } = one;
      const isRestarting = lastCrash !== undefined && (phase === 'starting' || phase === 'running');
      return !served.has(slotOf(one)) && (containerState(one).tone === 'bad' || phase === 'backoff' || isRestarting);
    })
    .sort((a, b) => a.replica - b.replica);
}

/** Checks whether an operation rolls out a version. */
export const isDeploy = ({ kind }: AppOperation): boolean =>
  ['deploy', 'upgrade', 'restart', 'rollback'].includes(kind);

/** Selects the auctions that still matter, oldest first: those of running operations, and those that placed an existing container. */
export function currentDecisions(operations: readonly AppOperation[], containers: readonly Container[]): Decision[] {
  const ids = new Set(containers.map(({ id }) => id));
  return operations
    .flatMap(({ state, decisions }) =>
      decisions.filter(({ placed }) => state === 'running' || placed.some(({ containerId }) => ids.has(containerId))),
    )
    .sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
}
