/** English templates for the messages of `agent/hosts`. */
export const hosts = {} as const;
