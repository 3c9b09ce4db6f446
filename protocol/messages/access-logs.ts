/** English templates for the messages of `agent/inspection/logs/access`. */
export const accessLogs = {
  // Timeline events
  'access-logs.write-failed':
    '{host} cannot write its access log, and drops the lines. Requests are not affected. Check its disk: {reason}',
  'access-logs.recovered': '{host} writes its access log again',
  'access-logs.proxy-restarted':
    'The proxy on {host} has restarted. Its access log can lack the requests of the last 2 s before that, or of the time when the agent was down',
  'access-logs.queue-full':
    'The proxy of {host} dropped {count} access log lines, because the agent was not running or could not keep up',
  // Notices for readers
  'access-logs.missing': 'The lines of {host} are missing: {reason}',
  'access-logs.resumed': '{host} answers again.',
  'access-logs.dropped':
    '{host} dropped {count} lines of this app, the last at {at}, because its disk failed or its agent could not keep up.',
  'access-logs.failing':
    '{host} cannot write its access log, and has dropped {count} lines of this app. Check its disk.',
  'access-logs.damaged':
    'An access log file on {host} is damaged, for example by a power cut. The lines in the damaged part were skipped.',
  'access-logs.rotated': '{host} has deleted lines from before {at} to stay within its limits on age and size.',
  // Errors
  'access-logs.invalid-time': '`{field}` is not a valid time: {text}. Use a time such as 2026-01-31T12:00:00Z, or 10m.',
  'access-logs.follow-with-until':
    'A log that ends at a given time cannot be followed. Use either `follow` or `until`.',
} as const;
