import type { StackUpdates } from '../../../protocol/schemas/data/update.ts';

/** What routes use of the updates module. */
export interface UpdatesApi {
  readonly updates: {
    /** Lists the stacks that can be updated, which leaves out forks, previews and the bin. */
    stacks(): readonly string[];
    /** Returns undefined if the stack does not exist. */
    of(stack: string): StackUpdates | undefined;
  };
}
