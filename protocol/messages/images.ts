/** English templates for the messages of `agent/images`. */
export const images = {} as const;
