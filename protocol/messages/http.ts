/** English templates for the messages of `agent/http`. */
export const http = {} as const;
