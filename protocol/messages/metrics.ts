/** English templates for the messages of `agent/metrics`. */
export const metrics = {
  'metrics.host-not-found': 'Host "{host}" does not exist.',
} as const;
