import type { MetricsEndpoint } from '../schemas/inspection/metrics-endpoint.ts';

/** Parses `PORT[/PATH]`. The default path is `/metrics`. Returns undefined for invalid text. */
export function parseMetricsEndpoint(text: string): MetricsEndpoint | undefined {
  const [, digits, path = '/metrics'] = /^(\d{1,5})(\/[\w/.~-]{0,255})?$/.exec(text.trim()) ?? [];
  const port = Number(digits);
  return port >= 1 && port <= 65_535 ? { port, path } : undefined;
}

export const formatMetricsEndpoint = ({ port, path }: MetricsEndpoint): string => `${port}${path}`;
