/** Messages about the links between databases and the apps or stacks that use them. */
export const links = {
  'links.event-linked': 'Database {database} linked to {target} as {env}',
  'links.event-failed': 'Database {database} was not linked to {target}: {reason}',
  'links.event-unlinked': 'Database {database} unlinked from {target} ({env})',
  'links.other-team':
    'The database {database} and the stack "{stack}" belong to different teams. Create a database in that stack, or transfer one of the stacks with: shoal stack transfer',
  'links.outside-preview':
    'A preview shares no database with other stacks. Link the database to the parent of the preview, and each preview gets an empty one.',
  'links.database-removed':
    'The database {database} was removed, and only its data is kept. Start it again with: shoal db create {database} --engine ENGINE',
  'links.target-is-database': '{target} is a database. Link it to an app or a stack.',
  'links.too-many': 'A stack can have at most {max} links. Remove one with: shoal db unlink',
  'links.variable-taken':
    '{target} already gets {env} from the database {database}. Choose another variable with shoal db link --env NAME, or remove that link with: shoal db unlink {database} {target}',
  'links.has-own-value':
    '{env} already has a value in {apps}. Choose another variable with shoal db link --env NAME, or let the link replace the value with: shoal db link --replace',
  'links.not-found':
    'The database {database} has no such link to {target}. List its links with: shoal db show {database}',
  'links.database-linked':
    'The database {database} is linked to {targets}. Remove each link first, as in: shoal db unlink {database} {target}',
  'links.stack-linked':
    'The stack "{stack}" is linked to a database. Remove the link first with: shoal db unlink {database} {target}',
  'links.blocks-transfer':
    'The database {database} is linked to {target}, and a link cannot cross teams. Remove it first with: shoal db unlink {database} {target}',
  'links.set-by-link':
    '{env} comes from the linked database {database}, so this value would not be used. Leave it out, or run: shoal db unlink {database} {target}',
  'links.unavailable':
    '{env} comes from the database {database}, which no longer exists or is no longer in this team. Remove the link with: shoal db unlink {database} {target}',
  'links.not-deployed': '{target} has nothing deployed yet. It gets {env} with its first deploy.',
  'links.not-restarted': 'Running containers keep their variables until they restart.',
  'links.deploy-again':
    'The files of {stack} use the variable {env}. To give those places the connection string too, run: shoal stack deploy {stack}',
  'links.release-command-not-run':
    'Linking runs no release command. If the database needs its migrations, deploy a new commit or image of {names}.',
  'links.now-empty': 'Values that {apps} built from {env} are empty without the link.',
  'links.variable-hidden':
    'The stored value of {names} is not used, because a linked database sets that variable; remove it from the env file, or with: shoal stack deploy {stack} --unset NAME',
  'links.value-replaced':
    '"{name}" gets {env} from the linked database {database}, so its own value is not used; remove that value, or unlink the database.',
  'links.only-in-environment':
    "{env} comes from a linked database, so it can be used only in a service's environment. In a command, let a shell read it: sh -c 'COMMAND \"$$NAME\"'",
  'links.not-linked':
    '"{name}" uses {env}, but no database is linked to it under that name; link one with: shoal db link STACK/DATABASE {stack}/{name} --env {env}',
  'links.not-promoted':
    '"{from}" gets {names} from a linked database, and a promotion copies no link, so link a database with: shoal db link STACK/DATABASE {stack}',
  'links.name-of-database':
    '"{name}" belongs to the database {database}, which a stack never changes. Rename it in the Compose file. To use the database, run: shoal db link {database} {stack}',
  'links.preview-database-failed':
    'The database {database} of this preview did not start. A new commit tries again. See why with: shoal op show {id}',
} as const;
