import type { Period } from './period.ts';

/** Checks that each backup succeeds and is complete, unless a fault or another request has come between. */
export function checkNewBackups({ run, before, after, allRequests }: Period): void {
  if (allRequests.length > 0 || run.lost.size > 0 || !run.mesh.wasHealthy(before.atMs, after.atMs)) return;
  for (const { id, stack, state, failed } of after.backups) {
    if (before.facts.has(`mesh backup ${id}`)) continue;
    run.journal.count('new backup checked');
    if (state === 'partial')
      run.journal.fail('backups restore', 'partial in a healthy mesh', `${id} of ${stack}: ${JSON.stringify(failed)}`);
  }
  for (const { id, problem } of after.failedBackups) {
    if (before.failedBackups.every((each) => each.id !== id))
      run.journal.fail('backups restore', 'failed in a healthy mesh', `${id}: ${problem?.detail}`);
  }
}
