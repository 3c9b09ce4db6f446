/** English templates for the messages of `agent/tenancy/quotas/shares`. */
export const shares = {
  'shares.exceeded':
    '{holder} needs {amount} more of the shared limit "{limit}", but already uses {used} of its share of {share}. Others use {others} of {capacity}. {advice} To see who uses the limit, run `shoal team shared-limits`.',
  'shares.team': 'Team {name}',
  'shares.user': 'User {name}',
  'shares.delete-versions': 'Delete unused apps, secrets, or versions with large configuration files.',
  'shares.delete-images': 'Delete unused images or versions.',
  'shares.delete-apps': 'Delete unused apps.',
  'shares.delete-jobs': 'Delete unused jobs, or shorten their history.',
  'shares.delete-some': 'Delete those that you no longer need.',
  'shares.wait-for-deletions': 'Deleted records count for up to 2 hours, so try again later.',
  'shares.wait-for-requests': 'Try again when earlier operations have ended.',
  'shares.wait-for-history': 'Requests count for at least an hour, so send fewer and try again later.',
} as const;
