/** English templates for the messages that several modules or `protocol/` itself use. */
export const common = {
  'common.verbatim': '{text}',
  'common.lines': '{lines*\n}',
  'common.sentences': '{sentences* }',
  'common.labelled': '{label}: {text}',
  'common.unexpected-error': 'The agent hit an unexpected error. See its log for details.',
  'common.join-token-prefix': 'The join token must start with "{prefix}".',
  'common.join-token-characters': 'The join token contains invalid characters. Copy it again as a single line.',
  'common.join-token-incomplete': 'The join token is incomplete. Copy the whole token again.',
  'common.join-token-corrupt': 'The join token is corrupt. Copy the whole token again.',
} as const;
