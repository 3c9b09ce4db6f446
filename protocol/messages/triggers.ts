/** Messages about webhooks, polling and the deploys of builds. */
export const triggers = {
  'triggers.invalid-payload': 'The payload is not valid JSON. Set the content type of the webhook to application/json.',
  'triggers.wrong-signature':
    'The signature is wrong, or the webhook is disabled. Compare the URL and the secret in the forge with: shoal stack webhook NAME',
  'triggers.too-many-deliveries':
    'Too many deliveries are waiting for the repository to respond. Send this one again later.',
  'triggers.not-a-push': 'The signature is valid. The event is not a push.',
  'triggers.other-ref': 'The push is for another branch or tag.',
  'triggers.ref-deleted': 'The branch or tag was deleted, is not the default branch, or belongs to another repository.',
  'triggers.already-built': 'The latest commit already has a build, or a newer tag has one.',
  'triggers.too-many-refs':
    'Polling supports at most {max} matching branches and tags. Narrow the pattern, or turn polling off and use a webhook.',
  'triggers.no-matching-ref': 'The repository has no branch or tag "{refs}". Push it, or follow another branch or tag.',
  'triggers.no-default-branch':
    'The default branch of the repository has no commits. Push one, or follow another branch.',
  'triggers.one-line':
    'A stack follows one line of commits. Give either a branch without "*", or a tag pattern. To build several branches, use: shoal build set',
  'triggers.rollout-cancelled': 'The rollout was cancelled.',
  'triggers.deploy-turned-off': 'The definition no longer deploys to this app.',
  'triggers.no-deployment':
    'App "{app}" has no deployment to update. Deploy it once with the image {image}. If it runs in several clusters, set deploy.cluster in the definition.',
  'triggers.older-commit':
    'A newer build (commit {commit}) takes precedence. To go back, roll the app back or deploy this image by hand.',
  'triggers.stack-keeps-image':
    'App "{name}" keeps the image {image} from its build definition; to replace it, change the image in the file.',
  'triggers.stack-replaces-image':
    'The image in the file replaces {image}, which app "{name}" got from its build definition.',
  'triggers.event-set': 'Generated a webhook secret for {definition}',
  'triggers.event-deleted': 'Disabled the webhook of {definition}',
  'triggers.event-delivered': 'Received a webhook for {definition}',
  'triggers.event-failed': '{definition} gets no new commits: {reason}',
  'triggers.event-deploy-failed': 'Could not deploy build {number} of {definition}: {reason}',
  'triggers.same-image': 'The app already has this image, so nothing was restarted.',
  'triggers.app-deleted':
    'The app was deleted. Remove it from the definition, or create it again with: shoal build run {definition}',
} as const;
