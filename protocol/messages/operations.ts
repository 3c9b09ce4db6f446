/** English templates for the messages of `agent/foundation/operations`. */
export const operations = {
  'operations.not-found': 'Operation {id} does not exist.',
} as const;
