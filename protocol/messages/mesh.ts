/** English templates for the messages of `agent/mesh`. */
export const mesh = {} as const;
