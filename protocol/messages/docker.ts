/** English templates for the messages of `agent/docker`. */
export const docker = {} as const;
