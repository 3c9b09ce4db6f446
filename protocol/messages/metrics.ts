/** English templates for the messages of `agent/inspection/metrics`. */
export const metrics = {
  'metrics.host-not-found': 'Host "{host}" does not exist.',
  'metrics.file-damaged':
    'The history file metrics/{file} on {host} is damaged. Its charts have gaps there, and new points are still recorded. Check the disk.',
  'metrics.no-endpoint':
    '{name} has no metrics endpoint. It must be running on the container network, and its app must declare one: shoal app set {stack}/{app} --metrics PORT',
  'metrics.range-empty': 'The time range is empty. Its start must be in the past, and before its end.',
  'metrics.range-not-kept': 'Metrics of that time are no longer kept. Choose a range that ends after {since}.',
  'metrics.scrape-failed': 'Could not read the metrics of {name} on port {port}, path {path}: {reason}',
  'metrics.step-not-kept': 'Metrics with that step are kept only since {since}. Choose a longer step or a later range.',
  'metrics.too-many-files':
    '{host} has reached its limit of {max} history files. The team that has the most loses the history of some apps or routes. Delete unused apps.',
  'metrics.write-failed':
    '{host} cannot write its metrics history, and keeps up to ten hours of it in memory: {reason}',
} as const;
