import { msg } from '../../../../protocol/messages/message.ts';
import { outsidePauseOf } from '../../../foundation/hosts/core/outside-pause.ts';
import type { CheckedState, Finding } from '../../../foundation/hosts/extension-points.ts';
import { restoreStatus } from './core/match-containers.ts';

/** Finds what a restored mesh still waits for. */
export function* findRestoreProblems({ records }: CheckedState): Generator<Finding> {
  const { state, missingHosts: hosts } = restoreStatus(records, []);
  if (state === 'waiting') yield { kind: 'mesh.restoring', message: msg('problems.mesh-restoring', { hosts }) };
  if (outsidePauseOf(records)) yield { kind: 'mesh.paused', message: msg('problems.mesh-paused') };
}
