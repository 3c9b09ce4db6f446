/** Messages about stacks that follow a git repository. */
export const pushes = {
  'pushes.not-connected':
    'Stack "{stack}" follows no git repository. Connect one with: shoal stack deploy {stack} --git URL',
  'pushes.no-branch':
    'The repository has no branch "{branch}". Push it, or choose another with: shoal stack deploy {stack} --branch NAME',
  'pushes.no-default-branch':
    'The default branch of the repository has no commits. Push one, or choose a branch with: shoal stack deploy {stack} --branch NAME',
  'pushes.owner-changed':
    'Stack "{stack}" has a new owner, so pushes are not deployed. If you trust the repository, connect it again with: shoal stack deploy {stack} --git URL',
  'pushes.superseded': 'A later push (commit {commit}) replaced it.',
  'pushes.not-waiting':
    'This push is not waiting for a confirmation. See the latest one with: shoal stack show {stack}',
  'pushes.plan-changed': 'The plan of this push to "{stack}" has changed. Review it again.',
  'pushes.wrong-signature':
    'The signature is wrong, or stack "{stack}" has no webhook. Check the URL and the secret in the forge.',
  'pushes.secret-in-use':
    'Stack "{stack}" reads its git repository with this secret. Change its login, or disconnect it first.',
  'pushes.group-in-use': 'Stack "{stack}" follows a git repository. Remove it first with: shoal stack rm {stack}',
  'pushes.event-saved': 'Stack {stack} follows {url}',
  'pushes.event-disconnected': 'Disconnected stack {stack} from its repository',
  'pushes.event-queued': 'Queued commit {commit} for stack {stack}',
  'pushes.event-confirmed': 'Confirmed the plan of push {id} to stack {stack}',
  'pushes.event-unreadable': 'Stack {stack} gets no new commits: {reason}',
} as const;
