import { shortDigestOf } from '../../../../protocol/data/update-window.ts';
import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { ImageUpdate, UpdateInput, WatchedImage } from '../../../../protocol/schemas/data/update.ts';
import { timestamp } from '../../../foundation/catalog/core/verdict.ts';
import { msOf } from '../../backups/schedules/core/schedules.ts';
import { windowOpensMs } from './settings.ts';
import type { ImageUse, StackImages } from './stack-images.ts';

// Decides which new digests an update deploys, and when.
//
// - Only the digest that a tag names now is deployed. One that upstream has replaced may have been withdrawn.
// - Its age counts from when the mesh first saw it. The date inside an image is whatever its author wrote.
// - An app never gets a digest back that it has had before, unless a user names that digest. So no rollback or restore is undone.
// - New images are tried together, because some must match, such as a server and its worker. If that fails, each is tried alone.

/** Keeps an update that decides nothing from being repeated at once. */
const PAUSE_MS = 60_000;

/** The new digest of one container. */
export interface Target extends Pick<ImageUse, 'app' | 'container' | 'image'> {
  readonly from: string;
  readonly to: string;
}

type Status = { readonly state: ImageUpdate['state']; readonly why?: Message | undefined };

export const watchedOf = ({ state }: StackImages, { image }: Pick<ImageUse, 'image'>): WatchedImage | undefined =>
  state.images.find((each) => each.image === image);

export const hasHad = (use: ImageUse, { latest }: WatchedImage): boolean =>
  latest !== undefined && (latest.ranIn.includes(use.app) || use.knownDigests.includes(latest.digest));

const skippedOf = ({ state }: StackImages, digest: string) => state.skipped.find((each) => each.digest === digest);

/** Says whether a container has a new digest, and why it does not get it. `waiting` means that only time is missing. */
export function statusOf(images: StackImages, use: ImageUse): Status {
  const { stack } = images;
  const watched = watchedOf(images, use);
  if (use.isPinned) return { state: 'pinned' };
  if (watched?.failure) return { state: 'unknown', why: fromDetail(watched.failure) };
  if (watched?.latest === undefined) return { state: 'unknown' };
  if (watched.latest.digest === use.digest) return { state: 'current' };
  if (use.hold !== undefined) return { state: 'held', why: use.hold };
  const digest = shortDigestOf(watched.latest.digest);
  const skipped = skippedOf(images, watched.latest.digest);
  if (skipped?.reason)
    return { state: 'skipped', why: msg('updates.why-failed', { stack, digest, reason: fromDetail(skipped.reason) }) };
  if (skipped) return { state: 'skipped', why: msg('updates.why-not-deployed', { stack, digest }) };
  if (hasHad(use, watched)) return { state: 'skipped', why: msg('updates.why-ran-before', { stack, digest }) };
  return { state: use.isFollowed ? 'waiting' : 'available' };
}

export const waitingUsesOf = (images: StackImages): ImageUse[] =>
  images.uses.filter((use) => statusOf(images, use).state === 'waiting');

/** Returns when the new digest of a container has the minimum age. */
export const oldEnoughMs = (images: StackImages, use: ImageUse): number =>
  msOf(watchedOf(images, use)?.latest?.firstSeenAt) + images.settings.minAgeMs;

/** Returns when the last attempt allows another. A change of the settings may have removed what blocked it. */
function retryMs({ state: { blocked, endedAt = '' }, chosenAt = '' }: StackImages): number {
  return Math.max(msOf(endedAt) + PAUSE_MS, chosenAt > endedAt ? 0 : msOf(blocked?.retryAt));
}

/** Returns when the next automatic update of some containers may start, or Infinity. */
export function nextUpdateMs(images: StackImages, nowMs: number, uses = waitingUsesOf(images)): number {
  if (uses.length === 0) return Infinity;
  const agedMs = Math.min(...uses.map((use) => oldEnoughMs(images, use)));
  return windowOpensMs(images.settings, Math.max(nowMs, agedMs, retryMs(images)));
}

/** Says what a container with the state `waiting` waits for. */
export function whyWaiting(images: StackImages, use: ImageUse, nowMs: number): Message | undefined {
  const { blocked } = images.state;
  const dueMs = nextUpdateMs(images, nowMs, [use]);
  if (dueMs === Infinity) return msg('updates.why-no-window');
  const at = timestamp({ nowMs: dueMs });
  if (oldEnoughMs(images, use) > nowMs) return msg('updates.why-too-young', { at });
  if (blocked) return msg('updates.why-blocked', { at, reason: fromDetail(blocked) });
  return windowOpensMs(images.settings, nowMs) > nowMs ? msg('updates.why-window', { at }) : undefined;
}

function scheduledUsesOf(images: StackImages, nowMs: number): ImageUse[] {
  const due = waitingUsesOf(images).filter((use) => oldEnoughMs(images, use) <= nowMs);
  const together = due.filter((use) => !watchedOf(images, use)?.latest?.isTriedAlone);
  if (together.length > 0) return together;
  // They take turns, so that one whose trial cannot run does not hold up the others.
  const alone = [...Map.groupBy(due, (use) => watchedOf(images, use)?.latest?.digest).values()];
  return alone[(images.state.blocked?.count ?? 0) % alone.length] ?? [];
}

/** Lists the containers that a user's request is about. */
export function requestedUsesOf(images: StackImages, { apps, digest }: Pick<UpdateInput, 'apps' | 'digest'>) {
  const digitsOf = (text = '') => text.replace(/^\w+:/, '');
  const hasFollowed = images.uses.some(({ isFollowed }) => isFollowed);
  const ofApps = images.uses.filter(({ app }) => apps?.includes(app) ?? true);
  const named = ofApps.filter((use) => digitsOf(watchedOf(images, use)?.latest?.digest).startsWith(digitsOf(digest)));
  const followed = named.filter(({ isFollowed }) => isFollowed);
  if (apps !== undefined || !hasFollowed) return named;
  return digest !== undefined && followed.length === 0 ? named : followed;
}

function mayBeRequested(images: StackImages, use: ImageUse, isNamed: boolean): boolean {
  const { state } = statusOf(images, use);
  if (state !== 'skipped') return state === 'waiting' || state === 'available';
  return isNamed || skippedOf(images, watchedOf(images, use)?.latest?.digest ?? '') !== undefined;
}

/** Chooses what an update deploys. A user's request ignores the minimum age, and retries what has failed. */
export function chooseTargets(images: StackImages, input: Omit<UpdateInput, 'copy'>, nowMs: number): Target[] {
  const uses = input.isScheduled
    ? scheduledUsesOf(images, nowMs)
    : requestedUsesOf(images, input).filter((use) => mayBeRequested(images, use, input.digest !== undefined));
  return uses.flatMap((use) => {
    const { app, container, image, digest: from } = use;
    const to = watchedOf(images, use)?.latest?.digest;
    return to === undefined ? [] : { app, container, image, from, to };
  });
}
