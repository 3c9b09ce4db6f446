/** English templates for the messages of `agent/operations`. */
export const operations = {} as const;
