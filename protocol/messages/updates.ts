/** Messages of image updates. */
export const updates = {
  'updates.built-image':
    'Shoal builds this image itself. To follow its base images in a git stack, use: shoal stack deploy --rebuild-on-base-change',
  'updates.interval-limited': 'Shoal looks up a tag at most once an hour, and at least every 90 days.',
  'updates.unchecked':
    'Without a health check or a check command, the trial of an update proves only that these apps start: {names}. Add a healthcheck, or x-shoal.updateCheck.',
  'updates.cron-untried':
    'A trial runs no cron jobs, so these get a new image that has never run: {names}. To prevent that, pin their image by its digest.',
  'updates.out-of-range': 'It must be from {minimum} to {maximum}.',
  'updates.nothing-followed':
    'No app that has opted in runs a tag of an upstream registry, so nothing will be updated.',
  'updates.unknown-apps': 'The settings name apps that the stack does not have: {names}.',
  'updates.pulled-anyway':
    'Every deploy gives these apps their newest image without a trial, because they have pull_policy: always: {names}.',
  'updates.too-many-images': 'Shoal watches at most {max} images of a stack, and not these: {names}. Split the stack.',
  'updates.not-for-copies':
    'Stack "{stack}" is a fork or a preview, and those are not updated. Update the stack that it was made from.',
  'updates.bad-window': 'The window is not valid. Examples: {example}',
  'updates.apps-need-on':
    'A list of apps applies only if you also turn updates on, as with: shoal stack updates set --on',
  'updates.held-major':
    'This is a database, and its tag can move to another major version. Use a tag that names the version, such as postgres:17 or mariadb:11.8.',
  'updates.held-ha':
    'A highly available database is not updated. Turn that off first with: shoal db ha {database} --off',
  'updates.held-promoted':
    'It runs the image that was promoted to this stack. Update the other stack, and promote it again.',
  'updates.held-by-itself': "It is not in the stack's Compose files, so a trial cannot start it. Add it to them.",
  'updates.held-clusters': 'It runs in several clusters, and a trial can start it in only one. Upgrade it by hand.',
  'updates.held-stopped': 'It is stopped, so a trial would prove nothing. Start it with: shoal start {app}',
  'updates.why-failed':
    'It has failed its trial. To try it again: shoal stack updates run {stack} --digest {digest}\n{reason}',
  'updates.why-not-deployed':
    'Its deploy has failed. To try it again: shoal stack updates run {stack} --digest {digest}',
  'updates.why-ran-before':
    'The app has had this digest before, and was rolled back or has moved on. To deploy it again: shoal stack updates run {stack} --digest {digest}',
  'updates.why-too-young': 'It does not have the minimum age yet, and will be tried at {at}.',
  'updates.why-window': 'It will be tried when the window opens at {at}.',
  'updates.why-no-window': 'The window never opens. Correct it with: shoal stack updates set --window WINDOW',
  'updates.why-blocked': 'The last attempt has decided nothing, and the next is at {at}.\n{reason}',
  'updates.not-upstream': '{image} now names an image in the mesh or on a host, and not one of an upstream registry.',
  'updates.no-match':
    'No image of stack {stack} matches these apps and this digest. List the images with: shoal stack updates ls {stack}',
  'updates.title-lookup': 'lookup of the image tags of stack {stack}',
  'updates.found': 'New: {names}',
  'updates.found-nothing': 'No image has a new digest.',
  'updates.from-backup': 'It has the data of backup {id}.',
  'updates.from-new-copy': 'It is a copy of the running stack, which has no recent backup of its current versions.',
  'updates.watching': 'checking that the apps stay healthy for {duration}',
  'updates.checking': 'running the check command of {app}',
  'updates.unhealthy': '{name} has become unhealthy.',
  'updates.not-ready': 'No replica is ready.',
  'updates.check-no-container':
    'The check command of {app} cannot run, because that app has no running container in the trial.',
  'updates.check-too-slow': 'The check command of {app} did not end within {duration}.',
  'updates.check-failed': 'The check command of {app} failed with exit code {exitCode}: {output}',
  'updates.stack-changed': 'The stack has changed during the update, so its trial must be repeated.',
  'updates.incomplete':
    'A failed deploy has left changes in stack {stack}. Deploy it again, or run: shoal rollback {stack}',
  'updates.would-undo':
    'An update deploys the whole stack, which would undo the rollback, upgrade or removal of these apps: {names}. Put that change into the Compose files, and run: shoal stack deploy {stack}',
  'updates.needs-user': 'A user must confirm this deploy, with shoal stack deploy {stack} --pull: {risk}',
  'updates.no-longer-wanted': 'Updates were turned off during the trial, or an app was stopped.',
  'updates.window-closed': 'The window has closed. The images will be deployed in the next one.',
  'updates.no-data': 'The stack has no data to back up.',
  'updates.backup-failed': 'The backup before the update failed, so nothing was deployed: {reason}',
  'updates.trial-cannot-run':
    'The trial cannot run, because a copy of the stack does not work with the current images: {reason}',
  'updates.failed': 'The new image {image} ({digest}) of stack {stack} failed its trial.',
  'updates.untouched': 'The stack is unchanged. Shoal skips this digest, and will try the next one.',
  'updates.fix-failed':
    'Wait for the next image, or try this one again. To deploy it without a trial: shoal stack updates run {stack} --digest {digest} --force',
  'updates.blocked': 'The images of stack {stack} cannot be updated.',
  'updates.tried-again': 'The stack keeps its images. Shoal tries again later.',
  'updates.fix-blocked':
    'A trial needs room for a second copy of the stack, has no network, and gets random values for most secrets. If it lacks a secret or a volume, use shoal stack updates set {stack} --secret NAME or --allow-missing.',
  'updates.lookup-failed': 'The tag of {image} cannot be looked up: {reason}',
  'updates.fix-lookup': 'Check that the tag still exists, and that the login for its registry is valid.',
  'updates.always-too-young':
    'For over a month, each digest of {image} was replaced before it had the minimum age of {age}. Use a tag that changes less often, or lower the age with: shoal stack updates set {stack} --min-age DURATION',
  'updates.event-set': 'Update settings of stack {stack} changed',
  'updates.event-started': 'Image update of stack {stack} requested',
} as const;
