/** English templates for the messages of `agent/certificates`. */
export const certificates = {} as const;
