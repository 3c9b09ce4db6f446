/** English templates for the messages of `agent/terminal`. */
export const terminal = {} as const;
