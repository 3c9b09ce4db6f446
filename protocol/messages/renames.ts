/** Messages about the rename of a stack. */
export const renames = {
  'renames.is-copy':
    'Stack "{stack}" is a preview or a fork, and its host names and networks depend on its name. Create another one instead.',
  'renames.name-taken':
    'The name "{name}" is reserved, or in use by a stack, which may be in the bin. Choose another name. If you have just purged that stack, try again in a minute.',
  'renames.name-locked': 'A stack is being renamed from or to "{name}". Try again when that has ended.',
  'renames.busy': 'The {title} is running. Try again when it has ended. To follow it, run: shoal op watch {id}',
  'renames.building': 'A build of stack "{stack}" is running. Try again when it has ended.',
  'renames.waiting': 'waiting for a backup or another operation of the stack to end',
  'renames.no-majority': 'A rename needs a majority of the members. Check them with: shoal host ls',
  'renames.host-down':
    'These hosts are down, and may still use the data of stack "{stack}": {hosts}. Bring them back. If one is lost for good, remove it and lose its volumes: shoal host rm',
  'renames.affinity':
    'The affinity rules of these apps name stack "{stack}": {apps}. Remove the rules first. Within one stack, a rule needs only the name of the app.',
  'renames.hidden-affinity':
    'An app of the mesh admins has an affinity rule that names stack "{stack}". Ask a mesh admin to remove the rule.',
  'renames.restart':
    'These apps stop, and start again with their data under the new name: {apps}; they are unavailable in between.',
  'renames.restart-linked': 'These apps use a database of the stack, and they restart to get its new address: {apps}.',
  'renames.kept':
    'Routes with your own domain or a port stay. The Compose project is still "{project}", so images, networks and volumes keep their names.',
  'renames.previews': 'These previews keep their names and URLs: {names}.',
  'renames.mentions':
    'In stack "{stack}", a name that changes is in: {places}; update {places|it|them} after the rename.',
  'renames.variable': 'variable {name}',
  'renames.file': 'file {name}',
  'renames.secret': 'secret {name}',
  'renames.app': 'the settings of app {name}',
  'renames.unhealthy':
    'These apps are not healthy after the restart: {apps}. They may still use an old name. See why with: shoal stack show {stack}',
  'renames.former-name':
    'Stack "{stack}" was renamed to "{name}", so this deploy creates a second stack, without its data. To update the renamed one, run: shoal up {name}',
  'renames.deploy-outdated': 'The stack was renamed while this deploy ran. Deploy it again.',
} as const;
