// The CLI and the console load this file, so it imports no schema and no library.

import type { Message } from '../messages/template.ts';

/** The field with which a mesh admin approves needs. The JSON body of any request can have it. */
export const APPROVAL_FIELD = 'approvedNeeds';

/** Checks whether the requests with an HTTP method can have that field. Reading and deleting give a stack no need. */
export const takesApprovals = (method: string): boolean => ['POST', 'PUT', 'PATCH'].includes(method);

export const approvalLimits = {
  /** A user cannot review a longer need, so it cannot be approved. */
  needLength: 2_048,
  perStack: 256,
} as const;

interface FieldProblem {
  readonly detail: string;
  readonly codedDetail?: Message;
}

/** A need that waits for the approval of a mesh admin. */
export interface UnapprovedNeed {
  /** Its exact name, such as `pid=host`. */
  readonly need: string;
  /** The name, and why the team may not have it. */
  readonly error: FieldProblem;
}

/** Lists the needs that a problem with the code `approval-required` asks about. */
export const unapprovedNeedsOf = ({
  code,
  errors = [],
}: {
  readonly code: string;
  readonly errors?: readonly FieldProblem[];
}): UnapprovedNeed[] =>
  errors.flatMap((error) => {
    const need = error.codedDetail?.params.need;
    return code === 'approval-required' && typeof need === 'string' ? { need, error } : [];
  });
