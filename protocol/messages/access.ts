/** English templates for the messages of `agent/access`. */
export const access = {} as const;
