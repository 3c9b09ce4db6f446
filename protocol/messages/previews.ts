/** Messages about the previews of pull requests. */
export const previews = {
  'previews.no-domain':
    "Previews are served under the mesh's domain, and it has none. A mesh admin can set it with: shoal setting set ingress --domain DOMAIN",
  'previews.no-grants':
    'This needs the grant "{privilege}", and a preview has no grants. Remove the setting, or make it depend on a variable.',
  'previews.no-ports':
    'A preview cannot publish a port, because route policies would not protect it. Use an HTTP route.',
  'previews.outside': 'A preview cannot use "{name}", which is outside its own stack. Remove the setting.',
  'previews.own-names': 'A preview can serve only the names {host} and NAME-{host}. Use one of them.',
  'previews.managed-stack':
    'This stack is a preview, which its parent stack manages. To remove it, close the pull request or run: shoal stack rm NAME',
  'previews.own-copy': 'A preview shares nothing with other stacks, so it gets a new, empty "{name}".',
  'previews.route-left-out': 'The route {route} is left out, because a preview has only HTTP routes to its own apps.',
  'previews.ports-left-out':
    'The ports of "{name}" are not published, because a preview is reached only through HTTP routes.',
  'previews.no-route': 'This preview has no URL, because no app has an HTTP route; add one under x-shoal.routes.',
  'previews.parent-has-no-route':
    'A preview takes its access policies from the routes of "{parent}", and it refuses all requests until that stack has a route.',
  'previews.no-build-secrets':
    'The build of a preview gets no secrets, so it lacks {names}; a pull request that changes no input of the build uses the image of the parent stack.',
  'previews.secret-missing':
    'A preview does not get the secret "{name}" of "{parent}". Give previews their own with: shoal stack preview set {parent} --env {name}=VALUE',
  'previews.is-a-preview': 'Stack "{stack}" is a preview. Use its parent, "{parent}".',
  'previews.turned-off': 'Previews are off. To turn them on: shoal stack preview set {stack} --enable',
  'previews.no-variable': 'Previews have no variable "{name}". Check its spelling.',
  'previews.too-many-variables': 'Previews can have {max} variables, with about 32 KiB of values. Remove some.',
  'previews.no-pull-request':
    'Shoal knows no open pull request #{number} into the branch of "{stack}". If it is new, first run: shoal stack preview set {stack}',
  'previews.other-commit':
    'The latest known commit of pull request #{number} is {commit}. Review and approve that one, or look for a newer one with: shoal stack preview set {stack}',
  'previews.too-many-approved': 'Too many approved pull requests are open. Close some of them.',
  'previews.needs-approval':
    'A member must review this commit, then run: shoal stack preview approve {stack} {number} --commit {commit}',
  'previews.limit-reached':
    'The limit of {max} {max|preview|previews} is reached. This one starts when another is removed.',
  'previews.removed': 'The preview has expired or was removed. The next push creates it again.',
  'previews.no-deploy': 'Previews start once a deploy of "{stack}" has succeeded.',
  'previews.partial':
    'Only the {max} pull requests and {forks} unapproved forks that were updated last are listed. You can still approve others by their number.',
  'previews.copy-needs-admin': "Only a team admin can give previews a copy of the stack's data. Ask one to turn it on.",
  'previews.no-workers': "{name} does not run on workers, because this preview has a copy of its parent's data.",
  'previews.fork-has-no-data': "A pull request from a forked repository never gets a copy of the stack's data.",
  'previews.copy-failed':
    'The data could not be copied. The next push tries again. For the reason, run: shoal op show {id}',
  'previews.copy-refused':
    'The data cannot be copied. For the reason, run: shoal stack fork {stack} NAME --allow-missing --dry-run',
  'previews.event-set': 'Changed the preview settings of stack "{stack}".',
  'previews.event-refresh': 'Reading the pull requests of stack "{stack}" again.',
  'previews.event-approved': 'Approved commit {commit} of pull request #{number}.',
  'previews.event-created': 'Created a preview of stack "{stack}" for pull request #{number}.',
  'previews.event-removed': 'Removed the preview "{stack}".',
} as const;
