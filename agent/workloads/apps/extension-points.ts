import { definePoint } from '../../foundation/lib/extensions.ts';

/** A later stack of the same name would inherit what is left, so a stack's record outlives everything in it. */
export const stackEmptyCheck = definePoint<(stack: string) => void>({
  name: 'apps.stackEmptyCheck',
  description: 'Keeps a removed stack while something is left in it, by throwing a ShoalError that says what',
});
