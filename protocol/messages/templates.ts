/** English templates for the messages of stack templates and their libraries. */
export const templates = {
  'templates.not-found': "template {id} not found; list the templates with 'shoal stack template ls'",
  'templates.is-database':
    "template {id} not found; create a database with 'shoal db create STACK/NAME --engine {engine}'",
  'templates.invalid': 'template {id} cannot be used: {reason}',
  'templates.one-document': 'a template must be one YAML document',
  'templates.invalid-site': 'the port or the path of SERVICE_URL_{name} is not valid in a route',
  'templates.with-files': 'a template replaces the files of a stack, so send it without files or a promotion',
  'templates.replaces-files': 'Template {id} replaces the current files of stack {stack}, including your edits',
  'templates.regenerated': 'A new value is generated for {names}, in place of one that stored data may depend on',
  'templates.old-volumes':
    "An earlier stack left the {volumes|volume|volumes} {volumes}, whose data may need its old passwords. Give {names} with 'shoal stack deploy --env', or delete the data with 'shoal stack rm {stack} --volumes'",
  'templates.required': "Give a value for {names}, for example with 'shoal stack deploy --env NAME=VALUE'",
  'templates.left-empty': 'These variables have no value and no default, so they are empty: {names}',
  'templates.needs-name':
    "Several apps share one host name, and the mesh has no domain. Choose a name with 'shoal stack deploy --route {service}=NAME:{port}'",
  'templates.by-address':
    "{service} has no host name, so it is told that its URL is {url}. To give it one: 'shoal stack deploy {stack} --route {service}=NAME:{port}'",
  'templates.library-reserved': 'the name {name} belongs to the built-in templates; choose another one',
  'templates.library-needs-http': 'the URL of a template library must start with https:// or http://',
  'templates.no-branch': '{url} has no branch {branch}',
  'templates.library-empty':
    "{url} has no templates in {directory}; name their directory with 'shoal stack template library set --directory'",
  'templates.library-too-large':
    'the library is too large: it can have {count} templates, with {size} in total and {packed} after compression',
} as const;
