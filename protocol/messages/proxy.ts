/** English templates for the messages of the nginx adapter in `agent/ingress`. */
export const proxy = {} as const;
