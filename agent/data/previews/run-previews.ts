import { ownerOf } from '../../foundation/access/core/access.ts';
import { ownerRecords } from '../../foundation/access/records.ts';
import { mapReadable } from '../../foundation/catalog/core/reading.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { nowSinceMs } from '../../foundation/lib/elapsed.ts';
import { gitStackRecords } from '../../stacks/deploys/git-records.ts';
import { ingressSettingsRecord } from '../../traffic/ingress/records.ts';
import { linkRecords } from '../../traffic/network/records.ts';
import { previewParentOf } from '../../workloads/apps/core/stacks.ts';
import { isInBin, isStackStopped } from '../../workloads/apps/core/stopped-stacks.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { obstacleOf } from './core/present.ts';
import { expiryOf, planDeploys, type StackCondition, withoutEnded } from './core/pull-requests.ts';
import { readParent, readPreviews } from './core/settings.ts';
import { deployPreview, inputsOf } from './deploy-preview.ts';
import type { PreviewsDeps } from './deps.ts';
import { previewRecords, pullRequestRecords } from './records.ts';
import { removePreview } from './remove-preview.ts';
import { changePullRequests, onParentSteward, parentIn, WAIT_MS } from './steward.ts';

const PROGRESS_CHECK_MS = 1_000;
const EXPIRY_CHECK_MS = 3_600_000;

function conditionOf(view: CatalogView, parent: string, stack: string): StackCondition {
  if (isInBin(view, parent)) return 'lost';
  if (previewParentOf(view, stack) !== parent || ownerOf(view, 'stack', stack) !== ownerOf(view, 'stack', parent))
    return 'lost';
  return view.get(gitStackRecords.key(stack)) === undefined ? 'empty' : 'connected';
}

/** Returns the time until a preview expires, or until one that could not be created is tried again. */
function pauseOf({ records, clock }: PreviewsDeps, stack: string): number | undefined {
  const record = readPreviews(records, stack);
  const pauses = record.pullRequests.flatMap((entry) => {
    if (entry.problem) return WAIT_MS;
    return entry.sent ? expiryOf(record, entry) - nowSinceMs(clock, entry.sent.at) : [];
  });
  return pauses.length === 0 ? undefined : Math.max(0, Math.min(EXPIRY_CHECK_MS, ...pauses));
}

/** Gives each tracked pull request its stack, and removes every preview that none of them has. The key is the parent's name. */
export function runPreviews(deps: PreviewsDeps): void {
  const { controllers, catalog, records, clock } = deps;
  const stacks = new RecordIndex(catalog, stackRecords.prefix(), ({ preview }) => (preview ? [preview.parent] : []));
  const stacksOf = (parent: string) => stacks.get(parent).map(({ value }) => value);
  const ifUsed = (key: string) =>
    [parentIn(records, key)].filter((stack) => records.get(previewRecords.key(stack)) || stacksOf(stack).length > 0);
  controllers.define({
    ...onParentSteward,
    name: 'previews',
    debounceMs: 10,
    watches: [
      watchRecords(catalog, [previewRecords, pullRequestRecords, gitStackRecords, stackRecords, linkRecords], ifUsed),
      watchRecords(catalog, [ownerRecords], (key) => ifUsed(key.slice(ownerRecords.prefix().length))),
      watchRecords(catalog, [ingressSettingsRecord]),
    ],
    keys: () => [...mapReadable(catalog.keys(previewRecords.prefix()), ifUsed), ...stacks.terms()],
    async reconcile(stack, signal) {
      if (!deps.mayAct()) return { requeueAfterMs: WAIT_MS };
      await changePullRequests(deps, stack, (tracked) => ({
        ...tracked,
        pullRequests: withoutEnded(
          readPreviews(records, stack),
          (gitStack) => conditionOf(records, stack, gitStack),
          (start) => nowSinceMs(clock, start),
        ),
      }));
      const parent = readParent(records, stack);
      const record = readPreviews(records, stack);
      const unwanted = stacksOf(stack).filter(({ name }) => record.pullRequests.every(({ stack }) => stack !== name));
      // One preview that fails must not hold up the others.
      const failures: unknown[] = [];
      const note = (error: unknown) => void failures.push(error);
      for (const { name } of unwanted) await removePreview(deps, name, signal).catch(note);
      let isInProgress = unwanted.length > 0;
      const isRead = record.pullRequests.length > 0 && record.gitUrl === parent?.settings.url;
      if (
        parent !== undefined &&
        isRead &&
        !isStackStopped(records, stack) &&
        obstacleOf(records, stack) === undefined
      ) {
        const inputs = inputsOf(deps, parent, record);
        const existing = stacksOf(stack).flatMap(({ preview }) => preview?.number ?? []);
        for (const deploy of planDeploys(record, inputs, existing))
          if (await deployPreview(deps, { ...deploy, parent, record, inputs }, signal).catch(note)) isInProgress = true;
      }
      if (failures.length > 0) throw failures[0];
      return { requeueAfterMs: isInProgress ? PROGRESS_CHECK_MS : pauseOf(deps, stack) };
    },
  });
}
