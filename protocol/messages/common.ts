/** English templates for the messages that several modules or `protocol/` itself use. */
export const common = {
  'common.verbatim': '{text}',
  'common.lines': '{lines*\n}',
  'common.sentences': '{sentences* }',
  'common.labelled': '{label}: {text}',
  'common.unexpected-error': 'The agent hit an unexpected error. See its log for details.',
} as const;
