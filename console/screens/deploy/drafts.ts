import { token } from '../../store/session.ts';
import type { Form, Request } from './draft.ts';

/** Unsubmitted input of the deploy form. */
export interface Draft {
  readonly group: string;
  readonly app: string;
  readonly form: Form;
  /** The request that the form started from. It holds the properties that have no form field. */
  readonly base: Request;
  readonly hasOwnReplicas: boolean;
}

const DRAFTS_MAX = 20;
/** A group name cannot contain `=`, so these keys never collide with those of apps. */
const AFTER = 'after=';

/** Drafts by key, least recently saved first. They are kept in memory only. */
const drafts = new Map<string, Draft>();

// Discard the drafts on sign-out, so that the next user does not see them.
token.subscribe((own) => {
  if (own === undefined) drafts.clear();
});

export const findDraft = (key: string): Draft | undefined => drafts.get(key);

export function saveDraft(key: string, draft: Draft): void {
  drafts.delete(key);
  drafts.set(key, draft);
  const [oldest] = drafts.size > DRAFTS_MAX ? drafts.keys() : [];
  if (oldest !== undefined) drafts.delete(oldest);
}

export function discardDraft(key: string): void {
  drafts.delete(key);
}

/** Returns the key for an operation's input. A failed first deployment deletes its version, so the draft is the only copy. */
export const operationDraftKey = (operationId: string): string => `${AFTER}${operationId}`;

export const isOperationDraftKey = (key: string): boolean => key.startsWith(AFTER);
