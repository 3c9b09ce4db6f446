/** English templates for the messages of `agent/daemon`. */
export const daemon = {} as const;
