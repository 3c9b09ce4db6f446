import type { Build } from '../../../../protocol/schemas/stacks/build.ts';
import type { Push } from '../../../../protocol/schemas/stacks/git-stack.ts';
import { buildOptionsOf } from '../../../../protocol/stacks/build-summary.ts';
import { type GitStackRecord, pushRecords } from '../../deploys/git-records.ts';
import { isActive } from '../core/progress.ts';
import { buildsOf, commitSourceOf } from '../core/queue.ts';
import type { ImageChoice } from './core/images.ts';
import { pushActor } from './core/push-rights.ts';
import type { GitStacksDeps } from './deps.ts';

/** Half of a stack's queue. The other builds start when these have ended. */
const BUILDS_AT_ONCE = 16;

/** Starts the missing builds of a push, and cancels those that only an earlier push needed. Returns all builds that it uses. */
export async function startBuilds(
  deps: GitStacksDeps,
  gitStack: GitStackRecord,
  push: Push,
  choices: readonly ImageChoice[],
  signal: AbortSignal,
) {
  const { stack, pin, settings } = gitStack;
  const { commit } = push;
  const source = { ...commitSourceOf(settings, push), ...(pin && { parentStack: pin.parent }) };
  const common = { stack, source, ...buildOptionsOf(settings) };
  const trigger = push.trigger === 'settings' ? 'manual' : push.trigger;
  const used = choices.flatMap(({ services, build }) => (build ? { services, build } : []));
  const recorded = deps.records.get(pushRecords.key(stack))?.work?.builds ?? [];
  // An interrupted plan of this push may have started a build without recording it. The same command returns it below.
  const isUnrecorded = ({ id, source: from }: Build) =>
    from.type === 'git' && from.commit === commit && recorded.every(({ buildId }) => buildId !== id);
  const isKept = (build: Build) => isUnrecorded(build) || used.some((each) => each.build.buildId === build.id);
  await cancelBuilds(deps, stack, signal, isKept);
  const missing = choices.filter(({ images, build }) => images.length === 0 && build === undefined);
  for (const { key, services, recipe, repository, runsOn, noCache, hashes, secretSources } of missing.slice(
    0,
    BUILDS_AT_ONCE,
  )) {
    const replaced = recorded.find((each) => each.key === key)?.buildId;
    const { body } = await deps.runner.run(
      {
        kind: 'build.commit',
        ...common,
        trigger,
        recipe,
        repository,
        noCache,
        ...(runsOn && { runsOn }),
        ...(secretSources && { secretSources }),
      },
      // A new steward gets the build that the old one has started.
      {
        actor: pushActor(deps.records, gitStack),
        idempotencyKey: `${push.id} ${key} ${replaced ?? ''}`,
        originalRequest: key,
        signal,
      },
    );
    // Which hash applies is known only after the build, and the last one covers the most.
    const hash = hashes.at(-1);
    used.push({ services, build: { key, buildId: (body as Build).id, ...(hash && { hash }) } });
  }
  return used;
}

/** Cancels the builds that a stack's pushes have started, except some. */
export async function cancelBuilds(
  { records, runner }: GitStacksDeps,
  stack: string,
  signal: AbortSignal,
  isKept: (build: Build) => boolean = () => false,
): Promise<void> {
  const actor = pushActor(records, { stack });
  const recorded = records.get(pushRecords.key(stack))?.work?.builds ?? [];
  for (const build of buildsOf(records, { stack })) {
    // A push may be superseded before it has recorded its builds.
    const isOfPush = build.createdBy === actor.id || recorded.some(({ buildId }) => buildId === build.id);
    if (isOfPush && isActive(build) && !isKept(build))
      await runner.run({ kind: 'build.cancel', stack, id: build.id }, { actor, signal });
  }
}
