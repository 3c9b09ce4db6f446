/** English templates for the messages of `agent/logs`. */
export const logs = {} as const;
