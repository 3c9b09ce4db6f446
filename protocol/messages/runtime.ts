/** English templates for the messages of `agent/runtime`. */
export const runtime = {} as const;
