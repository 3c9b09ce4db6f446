/** English templates for the messages of `agent/health/problems/unreadable`. */
export const records = {
  'records.unreadable': 'The record {key} cannot be read: {cause}',
  'records.more-unreadable': 'Further records that cannot be read: {count}. The next one is {key}',
  'records.outcome': 'The record is kept. What depends on it waits or is denied, and nothing is deleted because of it.',
  'records.advice':
    'If a newer version of Shoal wrote it, upgrade this host. Otherwise look at it before you delete it.',
  'records.not-unreadable': '{host} has no unreadable record with the key {key}. To list them, run: shoal status',
  'records.confirm': '{consequence} To delete the record all the same, repeat the request with force=true.',
  'records.deleted': 'The unreadable record {key} was deleted',
  'records.loses-data':
    'Shoal then no longer knows where the data of this volume or database is. Its app can start on a new, empty volume. The old Docker volume may be deleted, so copy its files first. If it stays, `shoal status` says how to use it again.',
  'records.loses-backup':
    'This backup, log archive or target is then no longer listed, and the clean-up deletes the files that only it needs.',
  'records.loses-image': 'The clean-up can then delete this image, and apps that use it cannot start on other hosts.',
  'records.loses-app':
    'This stack, app or version is then gone, and Shoal can remove its containers. Deploy it again afterwards. Its volumes stay.',
  'records.loses-secret': 'This secret or key is then gone, and what needs it cannot start or be decrypted.',
  'records.loses-authority':
    'Shoal then creates a new certificate authority, and replaces the certificates of the old one. Clients that trust the old one must import `shoal cert ca` again.',
  'records.loses-token': 'This token is then gone, and stays refused. Create a new one if you need it.',
  'records.loses-route':
    "This route is then gone. The app's other routes serve again, also the paths that this route may have protected. Add it again afterwards.",
  'records.loses-host': 'This host is then no longer a member. Its replicas are replaced, and it must join again.',
  'records.loses-restriction':
    'What this record has revoked, limited or reserved is then allowed, or free for others. Set it again afterwards.',
  'records.keeps-eviction': 'The host stays removed from the mesh.',
  'records.loses-setting': 'This setting then has its default, which may allow more. Set it again afterwards.',
  'records.loses-other': 'Shoal then acts as if the record had never existed, and what has waited for it goes on.',
} as const;
