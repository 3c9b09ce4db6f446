/** English templates for the messages of `agent/metrics`. */
export const metrics = {} as const;
