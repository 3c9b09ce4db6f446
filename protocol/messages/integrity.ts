/** English templates for deleting versions and restoring what apps refer to. */
export const integrity = {
  'integrity.version-in-use':
    'Version {version} of {app} is in use. Deploy another version, and wait until this one has no containers or runs and is no longer the target of an automatic rollback.',
  'integrity.stack-busy':
    'An operation on the stack {stack} is running and may return to this version. Wait until it ends.',
  'integrity.event-version-deleted': 'version {version} of {app} was deleted',
  'integrity.event-restored': 'Restored what {app} still uses after a concurrent deletion: {names}',
  'integrity.event-app-restored':
    'Restored {app}, because the deploy that replaced it during a network partition failed',
  'integrity.event-stack-restored': 'Restored the stack {stack}, because something was added to it during its removal',
  'integrity.event-renumbered': 'Both sides of a network partition created v{from} of {app}. One of them is now v{to}',
} as const;
