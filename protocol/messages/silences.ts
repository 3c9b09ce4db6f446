/** English templates for the messages of `agent/health/problems/silences`. */
export const silences = {
  'silences.created': 'alerts silenced for {duration}: {reason}',
  'silences.deleted': 'silence {id} removed',
  'silences.not-found': 'silence {id} not found. It may have ended; list the others with shoal notify silence ls',
  'silences.too-many': 'there are already {max} silences; remove one first',
  'silences.unknown-kind': 'no alert has the kind {kind}; use one of: {kinds}',
  'silences.stack-required': 'a silence of an app also needs the stack of the app',
  'silences.team-required': 'you are in several teams ({teams}); choose the team whose alerts to silence',
} as const;
