/** English templates for the messages about volumes on workers. */
export const workerData = {
  'worker-data.bad-response':
    'The worker {host} sent an invalid response about its volumes. Check it with `shoal doctor`.',
  'worker-data.claimed': 'Another member is already performing this operation on {host}.',
  'worker-data.host-path':
    '{host} is a worker, and its host paths cannot be backed up. Keep the data in a volume instead.',
  'worker-data.not-allowed':
    '{host} is a worker, and not all apps that mount {volume} may run there. Choose another host, or deploy the apps with `shoal deploy --allow-workers`.',
  'worker-data.old-release':
    'The agent of the worker {host} is too old for this operation. Upgrade it, then try again.',
  'worker-data.rejoin-as-worker':
    '{host} was a worker before the restore, and must return as one, with the same name and team. Create its token with `shoal host add --worker --name {host}`.',
  'worker-data.too-many-changes': 'The worker {host} has changed its volumes too often. It will try again.',
  'worker-data.too-slow': 'The worker did not send its volumes within {hours} hours. Check its connection.',
} as const;
