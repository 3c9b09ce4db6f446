/** English templates for the messages of `agent/placement`. */
export const placement = {} as const;
