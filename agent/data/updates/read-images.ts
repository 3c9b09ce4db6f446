import { ShoalError } from '../../../protocol/errors.ts';
import { type Message, msg, toDetail } from '../../../protocol/messages/message.ts';
import type { ImageUpdate, StackUpdates } from '../../../protocol/schemas/data/update.ts';
import { isJob } from '../../../protocol/workloads/run-state.ts';
import { timestamp } from '../../foundation/catalog/core/verdict.ts';
import { lockHolderOf } from '../../foundation/operations/core/locks.ts';
import type { ChangeSet } from '../../stacks/deploys/core/change-set.ts';
import type { StacksDeps } from '../../stacks/deploys/deps.ts';
import { latestChanges } from '../../stacks/deploys/stored-changes.ts';
import { deployStateOf } from '../../workloads/apps/core/stacks.ts';
import { updateOperation } from '../backups/drills/core/decisions.ts';
import { nextUpdateMs, oldEnoughMs, statusOf, watchedOf, whyWaiting } from './core/choose-images.ts';
import { IMAGES_MAX, watchedImagesOf } from './core/progress.ts';
import {
  type ImageUse,
  type RunningApp,
  runningAppsOf,
  type SourceFacts,
  type StackImages,
} from './core/stack-images.ts';
import type { UpdatesDeps } from './deps.ts';

const NO_SOURCE: SourceFacts = { declared: {}, promoted: [], pulled: [] };

/** Reading a deploy means decrypting it. An entry goes with the record that names that deploy. */
const cache = new WeakMap<object, SourceFacts>();

/** One stack whose deploy cannot be read must not break the lists of all. No update can be planned from it either. */
function readableChangesOf(deps: StacksDeps, stack: string): ChangeSet | undefined {
  try {
    return latestChanges(deps, stack);
  } catch (error) {
    if (error instanceof ShoalError) return undefined;
    throw error;
  }
}

/** Reads what the deploy that a stack runs says about its images. */
export function sourceFactsOf(deps: StacksDeps, stack: string): SourceFacts {
  const deployState = deployStateOf(deps.records, stack);
  if (deployState === undefined) return NO_SOURCE;
  const known = cache.get(deployState);
  if (known !== undefined) return known;
  const changes = readableChangesOf(deps, stack);
  if (changes === undefined) return NO_SOURCE;
  const { document, source } = changes;
  const facts = {
    declared: document.updates ?? {},
    promoted: source?.promoted?.images ?? [],
    pulled: document.apps.flatMap(({ name, pull }) => (pull ? name : [])),
  };
  cache.set(deployState, facts);
  return facts;
}

export const runningUpdateOf = ({ records }: Pick<UpdatesDeps, 'records'>, stack: string) =>
  [lockHolderOf(records, { stack, name: updateOperation.kind })].find(updateOperation.is);

const about = (names: readonly string[], describe: (names: string[]) => Message) =>
  names.length === 0 ? [] : [describe([...new Set(names)])];

/** Says for which of some apps a trial proves little or nothing. */
export function trialWarningsOf(
  { records, view }: UpdatesDeps,
  { stack, settings }: StackImages,
  apps: readonly string[],
) {
  const running = runningAppsOf(records, stack).filter(({ app }) => apps.includes(app.name));
  const isChecked = ({ app, version }: RunningApp) =>
    isJob(app) ||
    version.spec.health !== undefined ||
    settings.checks.some((check) => check.app === app.name) ||
    view.containersOf(stack, app.name).some(({ health }) => health !== 'none');
  const unchecked = running.filter((each) => !isChecked(each)).map(({ app }) => app.name);
  const cronJobs = running.flatMap(({ app }) => (app.mode === 'cron' ? app.name : []));
  return [
    ...about(unchecked, (names) => msg('updates.unchecked', { names })),
    ...about(cronJobs, (names) => msg('updates.cron-untried', { names })),
  ];
}

function noticesOf(deps: UpdatesDeps, images: StackImages): Message[] {
  const { stack, uses, isEnabled, chosen, settings } = images;
  if (!isEnabled) return [];
  const followed = uses.filter(({ isFollowed, isPinned }) => isFollowed && !isPinned);
  const updated = followed.flatMap(({ app, hold }) => (hold ? [] : app));
  const existing = runningAppsOf(deps.records, stack).map(({ app }) => app.name);
  const named = [...(chosen.apps ?? []), ...settings.checks.map(({ app }) => app)];
  const watched = watchedImagesOf(images);
  return [
    ...(followed.length === 0 ? [msg('updates.nothing-followed')] : []),
    ...trialWarningsOf(deps, images, updated),
    ...about(
      named.filter((name) => !existing.includes(name)),
      (names) => msg('updates.unknown-apps', { names }),
    ),
    ...about(
      sourceFactsOf(deps, stack).pulled.filter((name) => updated.includes(name)),
      (names) => msg('updates.pulled-anyway', { names }),
    ),
    ...about(
      followed.flatMap(({ image }) => (watched.includes(image) ? [] : image)),
      (names) => msg('updates.too-many-images', { names, max: IMAGES_MAX }),
    ),
    ...followed.flatMap(({ app, hold }) => (hold ? msg('common.labelled', { label: app, text: hold }) : [])),
  ];
}

function describeUse(images: StackImages, use: ImageUse, isRunning: boolean, nowMs: number): ImageUpdate {
  const { app, container, image, digest, isFollowed } = use;
  const { state, why } = statusOf(images, use);
  const latest = watchedOf(images, use)?.latest;
  const isUpdating = state === 'waiting' && isRunning && oldEnoughMs(images, use) <= nowMs;
  const reason = state === 'waiting' && !isUpdating ? whyWaiting(images, use, nowMs) : why;
  return {
    app,
    container,
    image,
    digest,
    ...(latest && latest.digest !== digest && { newDigest: latest.digest, firstSeenAt: latest.firstSeenAt }),
    isFollowed,
    state: isUpdating ? 'updating' : state,
    ...(reason && { why: toDetail(reason, 4_096) }),
  };
}

/** Describes the images of a stack for the API. */
export function describeUpdates(deps: UpdatesDeps, stack: string): StackUpdates {
  const images = deps.imagesOf(stack);
  const { isEnabled, settings, chosen, state } = images;
  const nowMs = deps.clock.nowMs();
  const nextMs = nextUpdateMs(images, nowMs);
  const running = runningUpdateOf(deps, stack);
  return {
    stack,
    isEnabled,
    settings,
    chosen,
    ...(state.checkedAt && { checkedAt: state.checkedAt }),
    ...(running && { operationId: running.id }),
    ...(!running && nextMs < Infinity && { nextUpdateAt: timestamp({ nowMs: nextMs }) }),
    images: images.uses.map((use) => describeUse(images, use, running?.input.action === 'update', nowMs)),
    notices: noticesOf(deps, images).map((notice) => toDetail(notice, 1_024)),
  };
}
