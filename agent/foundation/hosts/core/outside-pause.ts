import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { OutsidePause } from '../../../../protocol/schemas/data/backups/mesh-restore.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import { outsidePauseRecord } from '../records.ts';

type View = Pick<CatalogView, 'get'>;

/**
 * Returns the pause of a mesh that was restored from an off-site backup, until a user ends it. The old mesh may still be running, so
 * nothing may change an outside system meanwhile. Controllers require the condition `resumed` instead of calling this.
 */
export function outsidePauseOf(view: View): OutsidePause | undefined {
  const pause = view.get(outsidePauseRecord.key());
  return pause?.resumedAt === undefined ? pause : undefined;
}

/** Returns when the pause ended, or 0. A schedule does not catch up on what was due before. */
export const resumedAtMs = (view: View): number => Date.parse(view.get(outsidePauseRecord.key())?.resumedAt ?? '') || 0;

/** Refuses work that would change an outside system. @throws ShoalError conflict during the pause */
export function checkResumed(view: View): void {
  if (outsidePauseOf(view) !== undefined) throw new ShoalError('conflict', msg('offsite-restore.paused'));
}
