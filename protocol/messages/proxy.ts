/** English templates for the messages of the nginx adapter in `agent/ingress`. */
export const proxy = {
  'proxy.unavailable':
    'The ingress proxy on this host is not available: {reason}. Check it with `systemctl status shoal-ingress`.',
  'proxy.state-too-large':
    'The routes and certificates exceed the {limitMib} MiB that the ingress proxy accepts. Remove those that you no longer need.',
} as const;
