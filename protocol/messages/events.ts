/** English templates for the messages of `agent/events`. */
export const events = {} as const;
