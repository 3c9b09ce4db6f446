/** Messages of the stacks module. */
export const stacks = {
  'stacks.not-found': 'Stack "{stack}" does not exist. List the stacks with: shoal stack ls',
} as const;
