/** Messages about the APIs of GitHub, GitLab and Gitea. */
export const forges = {
  'forges.unavailable': 'The API of {host} is not available: {reason}. Check that every host can reach it.',
  'forges.rate-limited':
    'The rate limit of {host} is reached, so Shoal waits. If this happens often, use a token of another account, or poll less often.',
  'forges.invalid-response':
    "{url} did not respond like a forge's API. Correct the type or the address with: shoal stack forge NAME --type TYPE --forge-url URL",
  'forges.redirect': 'The forge redirected {request}. If the repository has moved, give the stack its new URL.',
  'forges.refused': 'The forge refused {request} with HTTP {status}. Its log may say why.',
  'forges.denied':
    'The forge refused {request} with HTTP {status}. Check that the token is valid and has this permission, or choose another with: shoal stack forge NAME --token-secret SECRET',
  'forges.unknown':
    'No API of GitHub, GitLab or Gitea shows the repository at {url}. Check the token and the address with: shoal stack forge NAME',
  'forges.no-token':
    'Commit statuses and adding a webhook need an API token. Store one as a secret, then run: shoal stack forge {stack} --token-secret SECRET',
  'forges.event-set': 'Changed the forge settings of stack "{stack}".',
  'forges.secret-in-use':
    'Stack "{stack}" calls its forge with this secret. First run: shoal stack forge {stack} --reset',
  'forges.deploying': 'Building and deploying.',
  'forges.deployed': 'Deploy {number} of stack "{stack}" has succeeded.',
  'forges.deployed-with-warnings':
    'The deploy has succeeded with {count} {count|warning|warnings}. See: shoal stack show {stack}',
  'forges.preview-ready': 'The preview is at {url}',
  'forges.waiting': 'Waiting for a member to confirm the plan. See: shoal stack show {stack}',
  'forges.build-failed': 'The build of {services} failed. See: shoal stack show {stack}',
  'forges.deploy-failed': 'The deploy failed. See: shoal stack show {stack}',
  'forges.cancelled': 'Not deployed: a newer commit has replaced it, or it no longer gets a preview.',
} as const;
