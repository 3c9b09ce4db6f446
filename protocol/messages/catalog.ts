/** English templates for the messages of `agent/catalog`. */
export const catalog = {} as const;
