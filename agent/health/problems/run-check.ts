import { messageOfError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import { isUnreadableError, skippingView } from '../../foundation/catalog/core/reading.ts';
import type { CheckedState, Finding, ProblemCheck } from '../../foundation/hosts/extension-points.ts';

/**
 * Runs a check. One that fails is a problem itself, and hides no other. An unreadable record is a problem already, so the check goes on
 * without it, and only loses the findings that may rest on its absence: those of its stack, and those without a stack.
 */
export function* runCheck(
  check: ProblemCheck,
  state: CheckedState,
  { stackNames }: Pick<Catalog, 'stackNames'>,
): Generator<Finding> {
  const skipped = new Set<string>();
  const mayBeFalse = ({ stack }: Finding): boolean =>
    skipped.values().some((key) => stack === undefined || (stackNames.stackIn(key) ?? stack) === stack);
  try {
    for (const finding of check({ ...state, records: skippingView(state.records, (key) => skipped.add(key)) }))
      if (!mayBeFalse(finding)) yield finding;
  } catch (error) {
    if (isUnreadableError(error)) return;
    yield { kind: 'mesh.check-failed', message: msg('problems.check-failed'), evidence: messageOfError(error) };
  }
}
