import type { StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import { DraftStore } from '../../../store/draft-store.ts';
import type { Linking } from '../../data/databases/link-when-ready.ts';

interface StartedDeploy {
  /** The notices of its plan, which the user may not have seen. */
  readonly notices?: readonly StackNotice[];
  /** The form that has its input. */
  readonly retryLink?: string | undefined;
  readonly linking?: Linking;
}

/** What the forms of this tab know about the deploys that they started, by the link to their progress. */
export const startedDeploys = new DraftStore<StartedDeploy>();
