import { ShoalError } from '../../../protocol/errors.ts';
import { toDetail } from '../../../protocol/messages/message.ts';
import { refName } from '../../../protocol/stacks/build-summary.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { backoffMs } from '../../foundation/lib/core/backoff.ts';
import { findHead } from '../../stacks/builds/git-stacks/repository.ts';
import { type GitStackRecord, gitStackRecords } from '../../stacks/deploys/git-records.ts';
import { readTriggerState, triggerRecords } from '../../stacks/deploys/trigger-records.ts';
import { isStackStopped, STOPPED_CHECK_MS } from '../../workloads/apps/core/stopped-stacks.ts';
import { secretRecords } from '../../workloads/secrets/records.ts';
import { needsConfirmation, type Observation, withObservation } from './core/pull-requests.ts';
import { repositoryUrlsOf } from './core/repository-urls.ts';
import { readParent, readPreviews } from './core/settings.ts';
import type { PreviewsDeps } from './deps.ts';
import type { ForgeConnections } from './forge-connections.ts';
import type { ForgeRepository } from './forges/forges.ts';
import { forgeRecords, previewRecords } from './records.ts';
import { changePullRequests, onParentSteward, parentIn, WAIT_MS } from './steward.ts';

/** Even a stack that does not poll must learn of a close whose webhook was lost. */
const POLL_MS = { usual: 60_000, fallback: 600_000 };
const RETRY_MS = { first: 2_000, max: 300_000 };
/** A forge may send its webhook before its API shows the change. */
const RECHECK_MS = 10_000;
/** Anyone can cause webhooks by editing a pull request. The pause after a read grows with the number of requests that it took. */
const GAP_MS = { least: 1_000, perPullRequest: 50 };

/** The last read of a stack's pull requests. Times are on the monotonic clock. */
interface Schedule {
  /** What it was based on. A change is read at `earliestMs`. */
  readonly inputs: string;
  readonly earliestMs: number;
  readonly nextMs: number;
  readonly failures: number;
}

function nextReadMs(last: Schedule | undefined, inputs: string): number {
  if (last === undefined) return 0;
  return last.inputs === inputs ? last.nextMs : last.earliestMs;
}

async function observe(
  { forges, records }: PreviewsDeps,
  { stack, branch, repository }: { stack: string; branch: string; repository: ForgeRepository },
  signal: AbortSignal,
): Promise<Observation> {
  const { items: open, isPartial } = await forges.listPullRequests(repository, branch, signal);
  const gone: number[] = [];
  for (const { number } of readPreviews(records, stack).pullRequests.filter(needsConfirmation)) {
    if (open.some((each) => each.number === number)) continue;
    const found = await forges.getPullRequest(repository, number, signal);
    if (found?.isOpen && found.branch === branch) open.push(found);
    else gone.push(number);
  }
  const { gitUrl, type } = repository;
  return { gitUrl, repository: { type, webUrl: repositoryUrlsOf(repository).webUrl }, open, gone, isPartial };
}

/** Copies the open pull requests of each stack with previews from its forge to the catalog. An error changes none of them. */
export function watchPullRequests(deps: PreviewsDeps, connections: ForgeConnections): void {
  const { controllers, catalog, records, clock } = deps;
  const schedules = new Map<string, Schedule>();
  const ifEnabled = (key: string) => [parentIn(records, key)].filter((stack) => readPreviews(records, stack).isEnabled);

  async function read(
    gitStack: GitStackRecord,
    branch: string,
    inputs: string,
    signal: AbortSignal,
  ): Promise<Schedule> {
    const { stack, settings } = gitStack;
    const last = schedules.get(stack);
    const after = (gapMs: number, pauseMs: number, failures = 0): Schedule => {
      const nowMs = clock.monotonicMs();
      return { inputs, failures, earliestMs: nowMs + gapMs, nextMs: nowMs + Math.max(gapMs, pauseMs) };
    };
    try {
      // The pull requests of a stack that follows tags target the default branch.
      const { tag, ...untagged } = settings;
      const target = tag ? refName((await findHead(deps, { ...gitStack, settings: untagged }, signal)).ref) : branch;
      const seen = await connections.use(gitStack, signal, (repository) =>
        observe(deps, { stack, branch: target, repository }, signal),
      );
      signal.throwIfAborted();
      await changePullRequests(deps, stack, (record) => withObservation(record, seen));
      const pollMs = (settings.pollIntervalMs ?? POLL_MS.usual) || POLL_MS.fallback;
      const gapMs = Math.max(GAP_MS.least, seen.open.length * GAP_MS.perPullRequest);
      return after(gapMs, last?.inputs === inputs ? pollMs : RECHECK_MS);
    } catch (error) {
      if (!(error instanceof ShoalError) || signal.aborted) throw error;
      await changePullRequests(deps, stack, (record) => ({ ...record, problem: toDetail(error.codedMessage, 512) }));
      const failures = (last?.failures ?? 0) + 1;
      return after(GAP_MS.least, backoffMs(failures, RETRY_MS.first, RETRY_MS.max), failures);
    }
  }

  controllers.define({
    ...onParentSteward,
    name: 'pull-requests',
    watches: [
      watchRecords(catalog, [previewRecords, forgeRecords, gitStackRecords, triggerRecords, secretRecords], ifEnabled),
    ],
    keys: () => catalog.keys(previewRecords.prefix()).flatMap(ifEnabled),
    forget: (stack) => schedules.delete(stack),
    async reconcile(stack, signal) {
      const gitStack = readParent(records, stack);
      const { isEnabled, refreshes } = readPreviews(records, stack);
      const branch =
        gitStack &&
        (gitStack.settings.branch ?? readTriggerState(records, gitStack).head?.ref.replace('refs/heads/', ''));
      if (gitStack === undefined || branch === undefined || !isEnabled) return void schedules.delete(stack);
      if (isStackStopped(records, stack)) return { requeueAfterMs: STOPPED_CHECK_MS };
      if (!deps.mayAct()) return { requeueAfterMs: WAIT_MS };
      const inputs = [refreshes, branch, gitStack.updatedAt, connections.settingsOf(gitStack)].join();
      const dueMs = nextReadMs(schedules.get(stack), inputs);
      const leftMs = Math.max(dueMs, connections.pausedUntilMs(gitStack)) - clock.monotonicMs();
      if (leftMs > 0) return { requeueAfterMs: leftMs };
      schedules.set(stack, await read(gitStack, branch, inputs, signal));
      return { requeueAfterMs: 0 };
    },
  });
}
