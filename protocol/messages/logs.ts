/** English templates for the messages of `agent/inspection/logs`. */
export const logs = {
  // Timeline events
  // Reading logs
  'logs.app-not-found': 'App "{app}" does not exist.',
  'logs.container-gone': 'The container is no longer on this host.',
  'logs.request-cancelled': 'The log request was interrupted.',
  'logs.read-failed': 'Cannot read the log because of an unexpected error.',
  'logs.connection-lost': 'The connection to the host or to its Docker engine was lost. Check it with `shoal doctor`.',
  'logs.invalid-stream': 'Cannot read the log because the host sent invalid data.',
  'logs.last-output-expired': 'The last output of the container is no longer available.',
  'logs.no-last-output':
    'No logs of removed containers were found. For those that were removed over an hour ago, use `shoal logs STACK/APP --since`.',
  'logs.last-output-unreachable':
    'No logs of removed containers were found, but {hosts} did not respond. Try again later.',
  'logs.history-missing': 'The log history of {host} was not searched: {reason}',
  'logs.history-damaged':
    'A log file on {host} from {at} is damaged, for example by a power cut. The lines in the damaged part were skipped.',
  'logs.history-deleted':
    'The log history of {host} has no lines from before {at}, because of its limits on age and size, or a low disk.',
  'logs.history-overtaken': '{host} deleted a log file from {at} during the search, to stay within its limits.',
  'logs.history-failing':
    '{host} cannot write its log history, so recent lines may be missing. Check its disk: {reason}',
  'logs.gap-rotated':
    'Lines between {from} and {to} may be missing, because Docker deleted them before the agent could read them.',
  'logs.gap-removed':
    'Lines between {from} and {to} may be missing, because the container was removed while the agent was down.',
  'logs.gap-too-fast':
    'About {count} lines between {from} and {to} were not kept, because the container wrote too fast.',
  'logs.gap-dropped':
    '{count} lines between {from} and {to} were not kept, because the container wrote too fast or the disk failed.',
  'logs.history-with-previous': 'Use either `history` or `previous`. The history includes removed containers.',
  'logs.follow-with-previous': 'The logs of removed containers cannot be followed. Use either `follow` or `previous`.',
  'logs.field-not-with-previous': 'cannot be combined with previous',
  // Managing log forwards
  'logs.url-invalid': 'The URL of the collector must include a valid host.',
  // The last error of a log forward
  'logs.collector-unavailable': 'Cannot send logs to {host}: {reason}',
  'logs.collector-timeout': 'the collector did not respond in time',
  'logs.collector-closed': 'the connection was closed',
  'logs.collector-status': 'Cannot send logs to {host}: HTTP status {status}',
  'logs.spool-failed': 'Cannot open the queue of unsent lines. Check the disk, then restart the agent.',
} as const;
