import { DraftStore } from '../../../store/draft-store.ts';
import type { Form, Request } from './draft.ts';

/** Unsubmitted input of the deploy form. */
export interface Draft {
  readonly stack: string;
  readonly app: string;
  readonly form: Form;
  /** The request that the form started from. It holds the properties that have no form field. */
  readonly base: Request;
  readonly hasOwnReplicas: boolean;
}

/** A stack name cannot contain `=`, so these keys never collide with those of apps. */
const AFTER = 'after=';

export const drafts = new DraftStore<Draft>();

/** Returns the key for an operation's input. A failed first deployment deletes its version, so the draft is the only copy. */
export const operationDraftKey = (operationId: string): string => `${AFTER}${operationId}`;

export const isOperationDraftKey = (key: string): boolean => key.startsWith(AFTER);
