import type { GitStacksDeps } from './deps.ts';
import type { CommitPlan, PlannedPush } from './plan-commit.ts';
import { type Connection, repositoryOf } from './repository.ts';

/** Fetches and plans a commit. Its files can be read until `task` ends. The planner is imported on demand, with the Compose loader. */
export async function withPlan<T>(
  deps: GitStacksDeps,
  stack: Connection,
  push: PlannedPush,
  signal: AbortSignal,
  task: (plan: CommitPlan) => Promise<T>,
): Promise<T> {
  const { planCommit } = await import('./plan-commit.ts');
  const request = { ref: push.ref, commit: push.commit, submodules: stack.settings.submodules };
  return deps.git.readCommit(await repositoryOf(deps, stack, signal), request, signal, async (commit) =>
    task(await planCommit(deps, stack, push, commit, signal)),
  );
}
