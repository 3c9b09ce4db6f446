/** English templates for the messages of `agent/lib`. */
export const lib = {} as const;
