/** English templates for the messages of `agent/foundation/lib`. */
export const lib = {
  'lib.disk-failed': "Cannot access this host's disk: {reason}",
  'lib.missing-module': 'This needs the module {folder}, and the agent runs without it',
  'lib.queue-full': 'Too many changes to {key} are queued ({count}). Try again later.',
} as const;
