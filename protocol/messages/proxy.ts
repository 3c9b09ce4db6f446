/** English templates for the messages of the nginx adapter in `agent/traffic/ingress`. */
export const proxy = {
  'proxy.unavailable':
    'The ingress proxy on this host is not available: {reason}. Check it with `systemctl status shoal-ingress`.',
  'proxy.no-stream-module':
    'Its nginx lacks the stream module, so TLS routes are not served. Run `apt-get install libnginx-mod-stream` there.',
  'proxy.state-too-large':
    'The routes and certificates exceed the {limitMib} MiB that the ingress proxy accepts. Remove those that you no longer need.',
} as const;
