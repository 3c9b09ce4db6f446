/** Messages of the secrets module. None of them has a secret's value as a parameter. */
export const secrets = {
  'secrets.not-found': 'Secret "{secret}" does not exist.',
  'secrets.field-unknown': 'secret "{secret}" does not exist. Create it with: shoal secret set {secret}',
  'secrets.one-value': 'Give exactly one of value, valueBase64 and fromVersion.',
  'secrets.empty': 'The value is empty. Check the command or file that provides it.',
  'secrets.too-large': 'A secret can have at most {max} bytes. Use a configuration file or a volume for larger data.',
  'secrets.too-many': 'A stack can have at most {max} secrets. Delete those that are no longer used.',
  'secrets.version-not-found': 'Secret "{secret}" has no version {version}. Choose one of: {versions}.',
  'secrets.in-use':
    'Secret "{secret}" is used by {count} {count|app|apps}: {apps}. Deploy {count|it|them} without the secret, or delete {count|it|them} first.',
  'secrets.stack-not-empty': 'Stack "{stack}" still has {count} {count|secret|secrets}: {secrets}.',
  'secrets.unavailable':
    'Secret "{secret}" does not exist, or has not reached this host. Create it with: shoal secret set {secret}',
  'secrets.used-as-variable':
    'The value must be UTF-8 text without NUL bytes, because secret "{secret}" is an environment variable of {count} {count|app|apps}: {apps}. Encode the value, for example with base64, or first deploy {count|it|them} with the secret as a file.',
  'secrets.not-text':
    'It cannot be the variable {variable}, because it is not UTF-8 text without NUL bytes. Mount it as a file.',
  'secrets.failed': 'Cannot provide secret "{secret}": {reason}',
  'secrets.not-in-memory':
    '{directory} is not on a tmpfs, and secrets are never written to a disk. Set SHOAL_SECRETS_DIR to a directory on a tmpfs.',
  'secrets.not-private': 'Other users can access {directory}. Make the agent its owner, and set its mode to 0700.',
  'secrets.event-set': 'secret {secret} was set',
  'secrets.event-reverted': 'secret {secret} was set to the value of version {version}',
  'secrets.event-deleted': 'secret {secret} was deleted',
  'secrets.event-restored': 'deleted secret {secret} was restored, because it is used by {apps}',
} as const;
