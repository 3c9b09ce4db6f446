import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { DetectBuildRequest, Detection } from '../../../protocol/schemas/stacks/build-detection.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import { readStack } from '../../workloads/apps/core/stacks.ts';
import type { BuildsDeps } from './deps.ts';
import { remoteOf, resolveRef } from './git-remote.ts';
import { selectSource } from './source/select-source.ts';

/** Returns the Dockerfile that a build of a repository would generate. @throws ShoalError */
export async function detectBuild(
  deps: BuildsDeps,
  stack: string,
  { git, recipe = { type: 'dockerfile' } }: DetectBuildRequest,
  actor: Actor,
  signal: AbortSignal,
): Promise<Detection> {
  // A stack that does not exist has no team, so no allow-list would apply.
  if (actor.role !== 'admin' && readStack(deps.records, stack) === undefined)
    throw new ShoalError('not-found', msg('detect.no-stack', { stack }));
  const remote = await remoteOf(deps, stack, git, signal);
  const head = await resolveRef(deps, { stack, spec: { git } }, undefined, signal);
  const { detection } = await deps.git.readCommit(remote, { ...head, submodules: git.submodules }, signal, ({ tree }) =>
    selectSource(tree, recipe),
  );
  if (detection === undefined) throw new ShoalError('conflict', msg('detect.not-needed'));
  return detection;
}
