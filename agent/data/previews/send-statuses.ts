import { errors, ShoalError } from '../../../protocol/errors.ts';
import { toDetail } from '../../../protocol/messages/message.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { backoffMs } from '../../foundation/lib/core/backoff.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import { type GitStackRecord, gitStackRecords } from '../../stacks/deploys/git-records.ts';
import { routeRecords } from '../../traffic/ingress/records.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { secretRecords } from '../../workloads/secrets/records.ts';
import { readForge, readParent } from './core/settings.ts';
import { planStatuses, type WantedStatus, withSent } from './core/statuses.ts';
import type { PreviewsDeps } from './deps.ts';
import { type ForgeConnections, tokenSecretOf } from './forge-connections.ts';
import { forgeRecords, previewRecords, pullRequestRecords, type SentStatus, statusRecords } from './records.ts';
import { onParentSteward, parentIn, WAIT_MS } from './steward.ts';

const RETRY_MS = { first: 2_000, max: 300_000 };
/** After this many refusals, only a new status or a change of settings causes another request. The server may be no forge at all. */
const REFUSALS_MAX = 5;

/** Sends statuses in order. One that is refused does not hold up the others. */
async function send(
  { forges }: PreviewsDeps,
  connections: ForgeConnections,
  { stack, due, kept }: { stack: GitStackRecord; due: readonly WantedStatus[]; kept: SentStatus[] },
  signal: AbortSignal,
) {
  const result: { sent: SentStatus[]; failure?: ShoalError } = { sent: kept };
  const fail = (error: unknown): ShoalError => {
    if (!(error instanceof ShoalError) || signal.aborted) throw error;
    result.failure = error;
    return error;
  };
  if (due.length === 0) return result;
  await connections
    .use(stack, signal, async (repository) => {
      for (const status of due) {
        const failure = await forges.setStatus(repository, status, signal).then(() => undefined, fail);
        if (failure && (errors[failure.code].retryable || failure.code === 'forbidden')) throw failure;
        if (!failure || status.state === 'cancelled') result.sent = withSent(result.sent, status);
      }
    })
    .catch(fail);
  return result;
}

/** Shows the state of each git stack's pushes and previews on their commits. No deploy waits for it. */
export function sendStatuses(deps: PreviewsDeps, connections: ForgeConnections): void {
  const { controllers, catalog, records, clock, steward } = deps;
  const retries = new Map<string, { readonly inputs: string; readonly failures: number; readonly atMs: number }>();
  const own = [gitStackRecords, forgeRecords, statusRecords];
  const stackIn = (key: string) => [parentIn(records, key)];
  const forget = (stack: string) => {
    retries.delete(stack);
    connections.forget(stack);
  };
  controllers.define({
    ...onParentSteward,
    name: 'commit-statuses',
    debounceMs: 100,
    watches: [
      watchRecords(catalog, [gitStackRecords, forgeRecords, previewRecords, pullRequestRecords], stackIn),
      watchRecords(catalog, [secretRecords, routeRecords, stackRecords], (key) =>
        stackIn(key).filter((stack) => readParent(records, stack)),
      ),
    ],
    keys: () => own.flatMap((kind) => catalog.keys(kind.prefix())).flatMap(stackIn),
    forget,
    async reconcile(stack, signal) {
      if (!deps.mayAct()) return { requeueAfterMs: WAIT_MS };
      const gitStack = readParent(records, stack);
      const key = statusRecords.key(stack);
      const before = records.get(key);
      if (
        gitStack === undefined ||
        readForge(records, gitStack).statuses === false ||
        !tokenSecretOf(records, gitStack)
      ) {
        if (gitStack === undefined) forget(stack);
        const settings = !gitStack && records.get(forgeRecords.key(stack)) ? [forgeRecords.key(stack)] : [];
        const unused = [...settings, ...(before ? [key] : [])];
        return steward.change(previewRecords.key(stack), () => unused.map((key) => ({ key, value: undefined })));
      }
      const plan = planStatuses(records, stack, before?.sent ?? []);
      const inputs = canonicalJson([connections.settingsOf(gitStack), plan.due]);
      const retry = retries.get(stack)?.inputs === inputs ? retries.get(stack) : undefined;
      const leftMs = Math.max(retry?.atMs ?? 0, connections.pausedUntilMs(gitStack)) - clock.monotonicMs();
      if (leftMs > 0) return Number.isFinite(leftMs) ? { requeueAfterMs: leftMs } : undefined;
      const { sent, failure } = await send(deps, connections, { stack: gitStack, ...plan }, signal);
      const value = { stack, sent, ...(failure && { problem: toDetail(failure.codedMessage, 512) }) };
      if (canonicalJson(value) !== canonicalJson(before ?? { stack, sent: [] }))
        await steward.change(previewRecords.key(stack), () => [{ key, value }]);
      if (failure === undefined) return void retries.delete(stack);
      const failures = (retry?.failures ?? 0) + 1;
      const pauseMs = backoffMs(failures, RETRY_MS.first, RETRY_MS.max);
      const isHopeless = !errors[failure.code].retryable && failures >= REFUSALS_MAX;
      retries.set(stack, { inputs, failures, atMs: isHopeless ? Infinity : clock.monotonicMs() + pauseMs });
      return { requeueAfterMs: pauseMs };
    },
  });
}
