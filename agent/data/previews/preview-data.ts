import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { PreviewsRecord, TrackedPullRequest } from '../../../protocol/schemas/data/preview.ts';
import { readOperation } from '../../foundation/operations/core/lifecycle.ts';
import { runningOperationOf } from '../../stacks/deploys/core/stacks.ts';
import { gitStackRecords } from '../../stacks/deploys/git-records.ts';
import type { PlanContext } from '../../workloads/apps/api.ts';
import { deployStateOf, forkOf } from '../../workloads/apps/core/stacks.ts';
import type { PreviewsDeps } from './deps.ts';

interface NewPreview {
  readonly record: PreviewsRecord;
  readonly entry: TrackedPullRequest;
  readonly stack: string;
  readonly commit: string;
  readonly onStart: (copy: NonNullable<TrackedPullRequest['copy']>) => Promise<void>;
}

/**
 * Gives a new preview a copy of its parent's data, if the settings ask for that. It makes one attempt for each commit.
 *
 * @returns false while the data is being copied. Call it again then.
 * @throws ShoalError
 */
export async function copyParentData(
  { records, runner, platform }: PreviewsDeps,
  { record, entry, stack, commit, onStart }: NewPreview,
  context: PlanContext,
): Promise<boolean> {
  // An approval covers what the code does to the mesh. It does not hand production's data to its author.
  if (entry.isFork && forkOf(records, stack)) throw new ShoalError('forbidden', msg('previews.fork-has-no-data'));
  if (entry.isFork || records.get(gitStackRecords.key(stack))) return true;
  const deployState = deployStateOf(records, stack);
  if (runningOperationOf(records, stack)) return false;
  if (!record.copiesData || deployState?.retained.length) return true;
  const { stack: of, commit: tried, operationId: id } = entry.copy ?? {};
  const last = id && of === stack && tried === commit ? readOperation(records, id) : undefined;
  if (last?.problem) throw new ShoalError('conflict', msg('previews.copy-failed', { id: last.id }));
  // The status of a commit is public, and the errors of a plan name the parent's volumes and hosts.
  const command = await platform.forks
    .command(record.stack, { name: stack, allowMissing: true, isDataOnly: true }, context)
    .catch((error: unknown) => {
      if (!(error instanceof ShoalError && error.code === 'conflict')) throw error;
      throw new ShoalError('conflict', msg('previews.copy-refused', { stack: record.stack }));
    });
  const { operationId } = await runner.run(command, context);
  if (operationId !== undefined) await onStart({ stack, commit, operationId });
  return false;
}
