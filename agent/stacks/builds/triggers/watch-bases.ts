import { parseResolvedImage, resolvedImage } from '../../../../protocol/image-reference.ts';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import { type GitBuild, rebuildCandidate } from './core/build-history.ts';
import type { TriggerTask } from './trigger-task.ts';

/** Returns the images that a build used. Its own repository is left out, because every rebuild changes that. */
export const basesOf = ({ result, repository }: GitBuild) =>
  (result?.baseImages ?? [])
    .map((base) => ({ ...base, repository: parseResolvedImage(base.resolvedImage)?.repository ?? '' }))
    .filter((base) => base.repository !== repository);

/** Builds the last good commit again if the tag of one of its bases has moved. @throws ShoalError if it should be retried */
export async function checkBases(task: TriggerTask): Promise<void> {
  const { deps, actor, signal } = task;
  const candidate = () => rebuildCandidate(task.history, deps.clock.nowMs());
  const build = candidate();
  if (build?.source.url !== task.definition.spec.git.url) return;
  const moved: string[] = [];
  for (const base of basesOf(build)) {
    const found = await deps.platform.images.resolve(base.image, { actor, stack: build.stack, signal });
    const current = found && resolvedImage(found.repository, found.digest);
    if (current !== undefined && current !== base.resolvedImage) moved.push(current);
  }
  const rebuiltFor = hashHex([build.id, ...moved].join());
  // A push during the lookups uses the new bases anyway, and must not be superseded.
  if (moved.length === 0 || task.state.rebuiltFor === rebuiltFor || candidate()?.id !== build.id) return;
  await task.startBuild('base-change', build.source);
  await task.update((state) => ({ ...state, rebuiltFor }));
}
