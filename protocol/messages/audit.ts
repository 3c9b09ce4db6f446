/** English templates for the audit log. */
export const audit = {
  'audit.corrupt': 'On {holder}, line {line} of {file} was edited, or lines before it were removed.',
  'audit.truncated': 'On {holder}, {file} is missing entries from line {line} on. Another host still has them.',
  'audit.diverged': 'On {holder}, {file} differs from another copy from line {line} on. One of them was rewritten.',
  'audit.gap': 'The entries before line {line} of {file} on {holder} are not on any host that responded.',
  'audit.invalid-time': '"{text}" is not a valid date or time.',
  'audit.host-not-found': 'The audit log has no entries of the host "{host}".',
  'audit.copies-full': 'This host has reached its size limit for copies of audit logs.',
  'audit.incomplete':
    'The export would be incomplete, because {hosts} did not respond. Try again, or choose a shorter time range.',
} as const;
