/** English templates for the messages of `agent/daemon`. */
export const daemon = {
  'daemon.already-initialised':
    '{dataDir} already belongs to a mesh. Use another --data-dir, or run "shoal agent run".',
} as const;
