/** English templates for the messages of `agent/apps`. */
export const apps = {} as const;
