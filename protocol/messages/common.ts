/** English templates for the messages that several modules or `protocol/` itself use. */
export const common = {
  'common.verbatim': '{text}',
  'common.lines': '{lines*\n}',
  'common.sentences': '{sentences* }',
  'common.labelled': '{label}: {text}',
  'common.unexpected-error': 'The agent hit an unexpected error. See its log for details.',
  'common.join-token-format':
    'This host cannot join, because the token has a data format that this version of Shoal does not know. Nothing was changed. Install the version that the mesh runs.',
  'common.join-token-prefix': 'The join token must start with "{prefix}".',
  'common.join-token-characters': 'The join token contains invalid characters. Copy it again as a single line.',
  'common.join-token-incomplete': 'The join token is incomplete. Copy the whole token again.',
  'common.join-token-corrupt': 'The join token is corrupt. Copy the whole token again.',
  'common.schedule-fields':
    'The schedule "{expression}" must have five fields: minute, hour, day of month, month and day of week. For example, "0 3 * * *" is 03:00 every day.',
  'common.schedule-invalid':
    'The schedule "{expression}" is invalid: {reason}. For example, "0 3 * * *" is 03:00 every day.',
  'common.schedule-never': 'The schedule "{expression}" never matches. Check its day of month and its month.',
  'common.time-zone-unknown': 'The time zone "{timeZone}" is unknown. Use an IANA name such as Europe/Berlin or UTC.',
} as const;
