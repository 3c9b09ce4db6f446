/** English templates for the messages of the network service in `agent/network`. */
export const dataplane = {} as const;
