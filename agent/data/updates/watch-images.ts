import type { Digest } from '../../../protocol/digest.ts';
import { isOutageOf, ShoalError } from '../../../protocol/errors.ts';
import { upstreamOf } from '../../../protocol/images/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { UpdateState } from '../../../protocol/schemas/data/update.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { Result } from '../../foundation/lib/controllers/controller.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import { manifestRecords } from '../../images/registry/records.ts';
import { runningOperationOf } from '../../stacks/deploys/core/stacks.ts';
import { updatePolicyRecords, updateStateRecords } from '../../stacks/deploys/image-update-records.ts';
import type { ResolvedImage } from '../../workloads/apps/api.ts';
import { readStack } from '../../workloads/apps/core/stacks.ts';
import { isStackStopped } from '../../workloads/apps/core/stopped-stacks.ts';
import { appRecords, stackRecords } from '../../workloads/apps/records.ts';
import { resolveImage } from '../../workloads/apps/routes/resolve-image.ts';
import { updateOperation } from '../backups/drills/core/decisions.ts';
import { DRILLS_STEWARD_KEY } from '../backups/drills/records.ts';
import { isDisposable, msOf } from '../backups/schedules/core/schedules.ts';
import { stackIn } from '../backups/schedules/records.ts';
import { nextUpdateMs, watchedOf } from './core/choose-images.ts';
import { type Lookup, nextLookupMs, watchedImagesOf, withLookups, withRunning } from './core/progress.ts';
import { imageKeyOf } from './core/same-image.ts';
import { runningAppsOf, type StackImages, upstreamImagesOf } from './core/stack-images.ts';
import { updateActorOf } from './core/trial.ts';
import type { UpdatesDeps } from './deps.ts';
import { runningUpdateOf } from './read-images.ts';

// Looks up the tags of each stack, and starts the updates that are due.
//
// - One steward does this for the whole mesh, and only in a majority. It also runs the updates, so each state has one writer.
// - A lookup uses the login of the stack's team. It is one HEAD request, unless the digest is new.
// - A team has one lookup at a time, so a slow registry delays only the stacks of the teams that use it.

/** An update starts only on a lookup that is this recent, because upstream may have withdrawn the digest. */
const FRESH_MS = 10 * 60_000;
const BUSY_RETRY_MS = 60_000;
const TURN_RETRY_MS = 2_000;
const DEBOUNCE_MS = 1_000;

/** Returns the digest that the stack already knows for the same version, or else the one that was found. */
function versionOf(deps: UpdatesDeps, stack: string, image: string, { repository, digest }: ResolvedImage) {
  const keyOf = (each: string) => {
    const record = deps.records.get(manifestRecords.key(repository, each as Digest));
    return record && imageKeyOf(record, deps.view.hosts());
  };
  const imageKey = keyOf(digest);
  if (imageKey === undefined) return { digest };
  const images = deps.imagesOf(stack);
  const { latest } = watchedOf(images, { image }) ?? {};
  if (latest?.imageKey === imageKey) return { digest: latest.digest, imageKey };
  const known = [
    ...images.uses.flatMap((use) => (use.image === image ? [use.digest, ...use.knownDigests] : [])),
    ...images.state.skipped.map((each) => each.digest),
  ];
  return { digest: known.find((each) => keyOf(each) === imageKey) ?? digest, imageKey };
}

async function lookUp(deps: UpdatesDeps, stack: string, image: string, signal: AbortSignal): Promise<Lookup> {
  const { records, platform } = deps;
  try {
    const found = await resolveImage(platform, image, '/image', {
      actor: updateActorOf(records, stack),
      stack,
      mustBeCurrent: true,
      signal,
    });
    // The name now stands for an image in the mesh or in Docker's own store.
    const isUpstream = found !== undefined && upstreamOf(found.repository) !== undefined;
    if (!isUpstream) return { image, failure: msg('updates.not-upstream', { image }) };
    return { image, ...versionOf(deps, stack, image, found) };
  } catch (error) {
    if (!(error instanceof ShoalError) || signal.aborted) throw error;
    return { image, failure: error.codedMessage, isOutage: isOutageOf('external', error) };
  }
}

/** Returns the write that changes the state of a stack, if the stack exists and the state differs. */
export function stateWrites(deps: UpdatesDeps, stack: string, change: (images: StackImages) => UpdateState): Write[] {
  if (readStack(deps.records, stack) === undefined) return [];
  const images = deps.imagesOf(stack);
  const value = withRunning({ ...images, state: change(images) });
  return canonicalJson(value) === canonicalJson(images.state) ? [] : [{ key: updateStateRecords.key(stack), value }];
}

/** Asks the registries for the tags of a stack. Returns the function that computes the write of their answers. */
export async function lookUpTags(deps: UpdatesDeps, stack: string, signal: AbortSignal): Promise<() => Write[]> {
  const lookups: Lookup[] = [];
  for (const image of watchedImagesOf(deps.imagesOf(stack))) lookups.push(await lookUp(deps, stack, image, signal));
  return () => stateWrites(deps, stack, (images) => withLookups(images, lookups, deps.clock.nowMs()));
}

/** Returns the writes that delete the records of a stack that is gone, or of an earlier one with its name. */
function orphanDeletions({ records }: UpdatesDeps, stack: string): Write[] {
  const createdAt = readStack(records, stack)?.createdAt;
  return [updatePolicyRecords.key(stack), updateStateRecords.key(stack)].flatMap((key) => {
    const record = records.get<{ readonly stackCreatedAt: string }>(key);
    return record && record.stackCreatedAt !== createdAt ? { key, value: undefined } : [];
  });
}

const hasUpstreamImages = ({ records }: UpdatesDeps, stack: string): boolean =>
  runningAppsOf(records, stack).some(({ version }) => upstreamImagesOf(version).length > 0);

const isChanging = ({ records }: UpdatesDeps, stack: string): boolean =>
  runningOperationOf(records, stack) !== undefined ||
  runningAppsOf(records, stack).some(({ app }) => app.deployments.some(({ rollout }) => rollout));

export function watchImages(deps: UpdatesDeps): void {
  const { controllers, catalog, records, runningOperations, steward, commands, clock } = deps;
  const kinds = [stackRecords, updatePolicyRecords, updateStateRecords];
  /** The teams that have a lookup under way. Undefined stands for the mesh admins. */
  const lookingUp = new Set<string | undefined>();

  async function store(writes: () => Write[]): Promise<void> {
    if (writes().length > 0) await steward.change(DRILLS_STEWARD_KEY, writes);
  }

  async function refresh(stack: string, signal: AbortSignal): Promise<Result> {
    const team = ownerOf(records, 'stack', stack);
    if (lookingUp.has(team)) return { requeueAfterMs: TURN_RETRY_MS };
    lookingUp.add(team);
    try {
      await store(await lookUpTags(deps, stack, signal));
    } finally {
      lookingUp.delete(team);
    }
    return { requeueAfterMs: DEBOUNCE_MS };
  }

  async function reconcile(stack: string, signal: AbortSignal): Promise<Result> {
    await store(() => orphanDeletions(deps, stack));
    if (isDisposable(records, stack) || isStackStopped(records, stack) || !hasUpstreamImages(deps, stack)) return;
    if (runningUpdateOf(deps, stack) !== undefined) return;
    await store(() => stateWrites(deps, stack, ({ state }) => state));
    const images = deps.imagesOf(stack);
    const nowMs = clock.nowMs();
    const updateMs = nextUpdateMs(images, nowMs);
    const lookupMs = nextLookupMs(images);
    if (lookupMs <= nowMs) return refresh(stack, signal);
    const dueMs = Math.min(lookupMs, updateMs);
    if (dueMs > nowMs) return dueMs === Infinity ? undefined : { requeueAfterMs: dueMs - nowMs };
    if (isChanging(deps, stack)) return { requeueAfterMs: BUSY_RETRY_MS };
    if (nowMs - msOf(images.state.checkedAt) > FRESH_MS) return refresh(stack, signal);
    const context = { actor: updateActorOf(records, stack), isAutomatic: true, signal };
    await commands.run({ kind: 'updates.start', stack, isScheduled: true }, context);
  }

  controllers.define({
    name: 'image-updates',
    watches: [
      watchRecords(catalog, [...kinds, appRecords], (key) => [stackIn(key)]),
      runningOperations.watch(updateOperation.is, ({ stack = '', state }) => (state === 'running' ? [] : [stack])),
    ],
    keys: () => new Set(kinds.flatMap((kind) => catalog.keys(kind.prefix()).map(stackIn))),
    stewardKey: () => DRILLS_STEWARD_KEY,
    requires: ['synced', 'majority', 'resumed'],
    debounceMs: DEBOUNCE_MS,
    reconcile,
  });
}
