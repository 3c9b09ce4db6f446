import type { OperationId } from '../../../../protocol/ids.ts';
import { fromDetail, type Message, toDetail } from '../../../../protocol/messages/message.ts';
import type { SkippedDigest, UpdateState, WatchedImage } from '../../../../protocol/schemas/data/update.ts';
import { timestamp } from '../../../foundation/catalog/core/verdict.ts';
import { backoffMs } from '../../../foundation/lib/core/backoff.ts';
import { msOf } from '../../backups/schedules/core/schedules.ts';
import { hasHad, type Target, watchedOf } from './choose-images.ts';
import { DAY_MS } from './settings.ts';
import type { StackImages } from './stack-images.ts';

// How lookups and the ends of updates change the state of a stack. Its limits keep that within one record.

const HOUR_MS = 3_600_000;
/** How many different images of one stack are watched. */
export const IMAGES_MAX = 48;
const RAN_IN_LISTED = 16;
/** How many skipped digests are remembered after their tag has moved on, in case it moves back. */
const FORMER_LISTED = 8;
/** How many skipped digests keep their whole reason. */
const DETAILED_LISTED = 8;
/** One failed request, or one lost host, is not worth an alert. */
const FAILURES_BEFORE_PROBLEM = 3;
/** Nor is a registry that is down for a few hours. With the default interval, this many failures take two days. */
const OUTAGES_BEFORE_PROBLEM = 5;

/** What a registry has answered for one image. */
export type Lookup = { readonly image: string } & (
  | { readonly digest: string; readonly imageKey?: string }
  | { readonly failure: Message; readonly isOutage?: boolean }
);

/** Lists the images to look up. Those that have opted in come first. */
export function watchedImagesOf({ uses }: StackImages): string[] {
  const tagged = uses.filter(({ isPinned }) => !isPinned).sort((a, b) => Number(b.isFollowed) - Number(a.isFollowed));
  return [...new Set(tagged.map(({ image }) => image))].slice(0, IMAGES_MAX);
}

/** Returns when the tags of a stack are looked up next. Without an opt-in, a new stack waits for a day. */
export function nextLookupMs(images: StackImages): number {
  const { uses, state, settings } = images;
  const lastMs = msOf(state.checkedAt ?? state.stackCreatedAt);
  const watched = watchedImagesOf(images);
  const followed = uses.filter(({ isFollowed, image }) => isFollowed && watched.includes(image));
  if (followed.length === 0) return watched.length === 0 ? Infinity : lastMs + Math.max(DAY_MS, settings.intervalMs);
  const entries = followed.map((use) => watchedOf(images, use));
  if (entries.includes(undefined)) return 0;
  const isRetried = entries.some((each) => each?.failure && each.failure.count < FAILURES_BEFORE_PROBLEM);
  if (isRetried) return lastMs + HOUR_MS;
  return lastMs + Math.min(settings.intervalMs, entries.some((each) => each?.failure) ? DAY_MS : Infinity);
}

function withLookup(images: StackImages, lookup: Lookup, nowMs: number): WatchedImage {
  const { image } = lookup;
  const { failure, tooYoungSince, ...before } = watchedOf(images, lookup) ?? { image };
  const { latest } = before;
  if ('failure' in lookup) {
    const count = (failure?.count ?? 0) + 1;
    const isProblem = count >= (lookup.isOutage ? OUTAGES_BEFORE_PROBLEM : FAILURES_BEFORE_PROBLEM);
    const detail = toDetail(lookup.failure, 256);
    return { ...before, ...(tooYoungSince && { tooYoungSince }), failure: { ...detail, count, isProblem } };
  }
  const isSame = latest?.digest === lookup.digest;
  const isYoung =
    latest !== undefined &&
    images.uses.some((use) => use.image === image && use.digest !== latest.digest) &&
    (!isSame || nowMs < msOf(latest.firstSeenAt) + images.settings.minAgeMs) &&
    msOf(images.state.checkedAt) < msOf(latest.firstSeenAt) + images.settings.minAgeMs;
  const since = isSame ? tooYoungSince : (tooYoungSince ?? latest?.firstSeenAt);
  return {
    image,
    latest: {
      ...(isSame ? latest : { digest: lookup.digest, firstSeenAt: timestamp({ nowMs }), ranIn: [] }),
      ...(lookup.imageKey && { imageKey: lookup.imageKey }),
    },
    ...(isYoung && since && { tooYoungSince: since }),
  };
}

/** Stores the answers of the registries, and forgets the images that the stack no longer has. */
export const withLookups = (images: StackImages, lookups: readonly Lookup[], nowMs: number): UpdateState => ({
  ...images.state,
  checkedAt: timestamp({ nowMs }),
  images: lookups.map((lookup) => withLookup(images, lookup, nowMs)),
});

/**
 * Records which apps have had the newest digest of their tag, because their old versions are deleted in time. A skipped digest that
 * a user has deployed in another way is no longer skipped.
 */
export function withRunning(images: StackImages): UpdateState {
  const { uses, state } = images;
  const watched = state.images.map((each) => {
    if (each.latest === undefined) return each;
    const apps = uses.filter((use) => use.image === each.image && hasHad(use, each)).map(({ app }) => app);
    return { ...each, latest: { ...each.latest, ranIn: [...new Set(apps)].slice(0, RAN_IN_LISTED) } };
  });
  const isLive = ({ digest }: SkippedDigest) =>
    uses.some((use) => use.digest === digest) &&
    uses.every((use) => use.digest === digest || watchedOf(images, use)?.latest?.digest !== digest);
  return { ...state, images: watched, skipped: state.skipped.filter((each) => !isLive(each)) };
}

/** How an update has ended. */
export type Outcome =
  | { readonly is: 'deployed' }
  /** There was nothing to do, or it may not be done now. */
  | { readonly is: 'postponed' }
  | { readonly is: 'cancelled'; readonly reason: Message }
  /** The new images have failed their trial. */
  | { readonly is: 'rejected'; readonly reason: Message }
  /** The deploy that followed the trial has failed. */
  | { readonly is: 'not-deployed' }
  /** Nothing is known about the new images. `mayPass` is true if the cause may end by itself. */
  | { readonly is: 'blocked'; readonly reason: Message; readonly mayPass: boolean };

export interface Ending {
  readonly operationId: OperationId;
  readonly targets: readonly Target[];
  readonly outcome: Outcome;
  /** Identifies its trial, if that has passed. */
  readonly passedTrial: string | undefined;
  /** Whether the new images have been deployed in the trial. */
  readonly hasTried: boolean;
}

function withSkipped(state: UpdateState, added: readonly SkippedDigest[]): UpdateState {
  const earlier = (digest: string) => state.skipped.find((each) => each.digest === digest);
  // A retry that fails again is the same problem.
  const all = [
    ...added.map((each) => ({ ...each, at: earlier(each.digest)?.at ?? each.at })),
    ...state.skipped.filter(({ digest }) => added.every((each) => each.digest !== digest)),
  ];
  const isTagged = ({ digest }: SkippedDigest) => state.images.some(({ latest }) => latest?.digest === digest);
  const kept = [...all.filter(isTagged), ...all.filter((each) => !isTagged(each)).slice(0, FORMER_LISTED)];
  const shorten = (each: SkippedDigest, index: number) =>
    each.reason && index >= DETAILED_LISTED ? { ...each, reason: toDetail(fromDetail(each.reason), 256) } : each;
  return { ...state, skipped: kept.map(shorten) };
}

const triedAlone = (state: UpdateState, digests: readonly string[]): UpdateState => ({
  ...state,
  images: state.images.map((each) =>
    each.latest && digests.includes(each.latest.digest)
      ? { ...each, latest: { ...each.latest, isTriedAlone: true } }
      : each,
  ),
});

function blockedBy(
  before: UpdateState['blocked'],
  outcome: Extract<Outcome, { is: 'blocked' | 'cancelled' }>,
  nowMs: number,
) {
  const count = (before?.count ?? 0) + 1;
  const detail = toDetail(outcome.reason, 2_048);
  if (outcome.is === 'cancelled')
    return { ...detail, count: 0, isProblem: false, retryAt: timestamp({ nowMs: nowMs + DAY_MS }) };
  const isProblem = !outcome.mayPass || before?.isProblem === true || count >= FAILURES_BEFORE_PROBLEM;
  const pauseMs = backoffMs(count, isProblem ? HOUR_MS : HOUR_MS / 6, DAY_MS);
  return { ...detail, count, isProblem, retryAt: timestamp({ nowMs: nowMs + pauseMs }) };
}

/** Returns the state of a stack after an update has ended. */
export function withEnding(before: UpdateState, ending: Ending, nowMs: number): UpdateState {
  const { operationId, targets, outcome, passedTrial, hasTried } = ending;
  const { blocked, passedTrial: _, ...rest } = before;
  const at = timestamp({ nowMs });
  const state: UpdateState = { ...rest, endedAt: at };
  const digests = [...new Set(targets.map(({ to }) => to))];
  const skip = (reason?: Message) =>
    withSkipped(
      state,
      digests.map((digest) => ({ digest, at, operationId, ...(reason && { reason: toDetail(reason, 2_048) }) })),
    );
  switch (outcome.is) {
    case 'deployed':
      return { ...state, skipped: state.skipped.filter(({ digest }) => !digests.includes(digest)) };
    case 'postponed':
      return passedTrial === undefined ? { ...before, endedAt: at } : { ...state, passedTrial };
    case 'rejected':
      return digests.length > 1 ? triedAlone(state, digests) : skip(outcome.reason);
    case 'not-deployed':
      return skip();
    case 'blocked':
    case 'cancelled': {
      const isOfImages = outcome.is === 'blocked' && !outcome.mayPass && hasTried && passedTrial === undefined;
      const next = isOfImages ? triedAlone(state, digests) : state;
      return { ...next, blocked: blockedBy(blocked, outcome, nowMs), ...(passedTrial && { passedTrial }) };
    }
  }
}
