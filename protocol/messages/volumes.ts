/** Messages of the volumes module. */
export const volumes = {
  'volumes.not-found': 'Volume "{volume}" does not exist.',
  'volumes.busy': 'Operation {id} on volume "{volume}" is still running. Wait for it or cancel it.',
  'volumes.is-nfs': 'Volume "{volume}" is on an NFS server. Copy and back up its data there.',
} as const;
