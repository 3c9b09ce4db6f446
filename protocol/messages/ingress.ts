/** English templates for the messages of `agent/ingress`. */
export const ingress = {} as const;
