import { shortDigestOf } from '../../../protocol/data/update-window.ts';
import { findMessage } from '../../../protocol/messages/find-message.ts';
import { fromDetail, msg } from '../../../protocol/messages/message.ts';
import type { UpdateState } from '../../../protocol/schemas/data/update.ts';
import { formatDuration } from '../../../protocol/units.ts';
import type { Finding } from '../../foundation/hosts/extension-points.ts';
import { hashHex } from '../../foundation/lib/core/hash.ts';
import { updateStateRecords } from '../../stacks/deploys/image-update-records.ts';
import { msOf } from '../backups/schedules/core/schedules.ts';
import { stackIn } from '../backups/schedules/records.ts';
import { statusOf, waitingUsesOf, watchedOf } from './core/choose-images.ts';
import { DAY_MS } from './core/settings.ts';
import type { StackImages } from './core/stack-images.ts';
import type { UpdatesDeps } from './deps.ts';

/** How long a tag may move too often for any of its digests to reach the minimum age. */
const TOO_YOUNG_MS = 30 * DAY_MS;

/** A rejected digest is one failure, however many apps wanted it and however often it was tried. It ends when its tag moves. */
function* findRejected(images: StackImages): Generator<Finding> {
  const { stack, uses, state } = images;
  for (const { digest: full, at, operationId, reason } of state.skipped) {
    const use = uses.find(
      (each) =>
        each.isFollowed &&
        watchedOf(images, each)?.latest?.digest === full &&
        statusOf(images, each).state === 'skipped',
    );
    if (use === undefined || reason === undefined) continue;
    const digest = shortDigestOf(full);
    yield {
      kind: 'update.failed',
      stack,
      key: hashHex(`${state.stackCreatedAt} ${at} ${full}`),
      at,
      operationId,
      message: msg('updates.failed', { stack, image: use.image, digest }),
      evidence: fromDetail(reason),
      isMasked: true,
      outcome: msg('updates.untouched'),
      advice: msg('updates.fix-failed', { stack, digest }),
      next: { operation: 'startUpdate', params: { stack }, body: { digest } },
    };
  }
}

/** All that keeps a stack from following its images is one problem. */
function findBlocked(images: StackImages): Finding | undefined {
  const { stack, uses, state, settings } = images;
  const common = { kind: 'update.blocked', stack, message: msg('updates.blocked', { stack }) } as const;
  const waiting = waitingUsesOf(images);
  if (state.blocked?.isProblem && waiting.length > 0)
    return {
      ...common,
      evidence: fromDetail(state.blocked),
      outcome: msg('updates.tried-again'),
      ...(findMessage(fromDetail(state.blocked), 'updates.trial-cannot-run') && {
        advice: msg('updates.fix-blocked', { stack }),
      }),
      next: { operation: 'startUpdate', params: { stack }, body: {} },
    };
  for (const use of uses.filter(({ isFollowed, hold }) => isFollowed && hold === undefined)) {
    const { image } = use;
    const { failure, tooYoungSince } = watchedOf(images, use) ?? {};
    if (failure?.isProblem)
      return {
        ...common,
        evidence: msg('updates.lookup-failed', { image, reason: fromDetail(failure) }),
        advice: msg('updates.fix-lookup'),
      };
    if (
      tooYoungSince &&
      waiting.includes(use) &&
      msOf(state.checkedAt) - msOf(tooYoungSince) > TOO_YOUNG_MS + settings.minAgeMs
    )
      return {
        ...common,
        evidence: msg('updates.always-too-young', { stack, image, age: formatDuration(settings.minAgeMs) }),
      };
  }
  return undefined;
}

const mayHaveProblem = ({ skipped, blocked, images }: UpdateState): boolean =>
  skipped.length > 0 || blocked !== undefined || images.some(({ failure, tooYoungSince }) => failure ?? tooYoungSince);

/** Finds the digests that have failed their trials, and the stacks whose updates cannot run. Both need an opt-in. */
export function* findUpdateProblems(deps: UpdatesDeps): Generator<Finding> {
  for (const { key, value } of deps.records.listReadable(updateStateRecords.prefix())) {
    if (!mayHaveProblem(value)) continue;
    const images = deps.imagesOf(stackIn(key));
    const blocked = findBlocked(images);
    yield* findRejected(images);
    if (blocked !== undefined) yield blocked;
  }
}
