/** English templates for the messages of `agent/foundation/lib`. */
export const lib = {
  'lib.disk-failed': "Cannot access this host's disk: {reason}",
  'lib.queue-full': 'Too many changes to {key} are queued ({count}). Try again later.',
} as const;
