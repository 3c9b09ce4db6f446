/** Messages about stacks that follow a git repository. */
export const pushes = {
  'pushes.not-connected':
    'Stack "{stack}" follows no git repository. Connect one with: shoal stack deploy {stack} --git URL',
  'pushes.superseded': 'A later push (commit {commit}) replaced it.',
  'pushes.rolled-back': 'A rollback replaced it.',
  'pushes.commit-undone': 'Commit {commit} was rolled back after deploy {number}, and this deploys it again.',
  'pushes.commit-failed': 'Commit {commit} has failed in deploy {number}, and this deploys it again.',
  'pushes.no-commit':
    'Stack "{stack}" was rolled back to files that are not from its repository. To deploy the latest commit with these settings, use shoal stack deploy --head.',
  'pushes.not-waiting':
    'This push is not waiting for a confirmation. See the latest one with: shoal stack show {stack}',
  'pushes.plan-changed': 'The plan of this push to "{stack}" has changed. Review it again.',
  'pushes.secret-in-use':
    'Stack "{stack}" reads its git repository with this secret. Change its login, or disconnect it first.',
  'pushes.stack-in-use': 'Stack "{stack}" follows a git repository. Remove it first with: shoal stack rm {stack}',
  'pushes.event-saved': 'Stack {stack} follows {url}',
  'pushes.event-disconnected': 'Disconnected stack {stack} from its repository',
  'pushes.event-queued': 'Queued commit {commit} for stack {stack}',
  'pushes.event-confirmed': 'Confirmed the plan of push {id} to stack {stack}',
  'pushes.pinned': 'Stack "{stack}" gets its git settings from stack "{parent}". Change them there.',
  'pushes.key-first':
    'The deploy key does not exist yet. Save the settings with "deploy": false, add the returned public key to the forge, and then deploy.',
  'pushes.mount-outside': '{path} is outside the repository. Mount a path in the repository, or a named volume.',
  'pushes.entrypoint-replaced':
    "The Procfile's command for {name} replaces any ENTRYPOINT of the image or its base image. If the process needs that entrypoint, put it into the command.",
  'pushes.login-used':
    'Secret "{name}" is the login for the repository, so a pushed file cannot use it. Use another secret.',
  'pushes.directory-too-large':
    'With {path}, the mounted directories have more than {size} or {count} files. Copy them into an image instead.',
  'pushes.dockerfile-unused':
    'The edited Dockerfile of {services} is not used, because the repository has its own or does not build it separately.',
  'pushes.image-gone': 'The built image {image} is not in the registry. If it was deleted, deploy the stack again.',
  'pushes.confirm': 'Nothing has changed. Review and confirm the plan with: shoal stack deploy {stack}',
  'pushes.after-operation': 'Waiting for operation {id} to end.',
  'pushes.building': 'waiting for the builds of {services}',
  'pushes.builds-kept': 'A later push may take them over.',
  'pushes.plan-outdated': 'The plan is out of date, so the commit is planned again.',
  'pushes.disconnected': 'The stack no longer follows the repository.',
  'pushes.not-latest': 'This is not the latest push. Deploy the latest commit with: shoal stack deploy {stack}',
  'pushes.build-failed': 'Build {id} of {services} failed: {reason}',
  'pushes.local-files':
    'Stack "{stack}" follows a git repository, whose next push would replace these files. Push the change, or first run: shoal stack disconnect {stack}',
  'pushes.event-not-deployed': 'Commit {commit} is not deployed to stack {stack}: {reason}',
  'pushes.operation-gone':
    'The result of operation {id} is unknown. Deploy the commit again with: shoal stack deploy {stack}',
} as const;
