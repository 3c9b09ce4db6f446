import type { Operation } from '../../../../../protocol/schemas/foundation/operation.ts';
import type { Push } from '../../../../../protocol/schemas/stacks/git-stack.ts';
import type { Stack } from '../../../../../protocol/schemas/stacks/stack.ts';

/** One attempt to change a stack. Each of its parts is kept for a different time, and a failed one has no revision. */
export interface Deploy {
  readonly key: string;
  readonly push: Push | undefined;
  readonly operation: Operation | undefined;
  readonly revision: Stack['revisions'][number] | undefined;
  /** The push that has the subject and the author of its commit. That of a rollback is an earlier one. */
  readonly origin: Push | undefined;
  readonly createdAt: string;
  readonly durationMs: number | undefined;
  readonly isCurrent: boolean;
}

/** Merges the pushes, operations and revisions of a stack into one history, newest first. */
export function historyOf(
  { revisions, createdAt: since }: Pick<Stack, 'revisions' | 'createdAt'>,
  pushes: readonly Push[],
  operations: readonly Operation[],
): Deploy[] {
  const keys = new Set<string>([
    ...pushes.map(({ id, operationId }) => operationId ?? id),
    ...revisions.map(({ operationId }) => operationId),
    // Older operations belong to a removed stack with the same name.
    ...operations.filter(({ createdAt }) => createdAt >= since).map(({ id }) => id),
  ]);
  return [...keys]
    .map((key) => {
      const push = pushes.find(({ id, operationId }) => (operationId ?? id) === key);
      const operation = operations.find(({ id }) => id === key);
      const revision = revisions.find(({ operationId }) => operationId === key);
      const createdAt = (push ?? operation ?? revision)?.createdAt ?? since;
      const finishedAt = (push ?? operation)?.finishedAt;
      return {
        key,
        push,
        operation,
        revision,
        origin: push ?? pushes.find(({ commit }) => commit === revision?.commit),
        createdAt,
        durationMs: finishedAt === undefined ? undefined : Date.parse(finishedAt) - Date.parse(createdAt),
        isCurrent: revision !== undefined && revision === revisions.at(-1),
      };
    })
    .sort((a, b) => b.createdAt.localeCompare(a.createdAt) || (b.revision?.number ?? 0) - (a.revision?.number ?? 0));
}
