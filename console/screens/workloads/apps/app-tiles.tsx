import type { ComponentChildren } from 'preact';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { AppItem } from '../../../../protocol/schemas/workloads/app.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { formatCpu } from '../../../format/cpu.ts';
import { type AppName, useRoutes } from '../../../store/lists.ts';
import { useList } from '../../../store/resource.ts';
import { useRecentUsage } from '../../../store/usage.ts';
import { appText } from '../../../text/app-text.ts';
import { t } from '../../../text/text.ts';
import { readyText } from '../../../ui/health.tsx';
import { formatLatency, formatRate, POLL_MS } from '../../traffic/network/display.ts';

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Shows an app's health, traffic and usage. */
export function AppTiles({ app, containers }: { readonly app: AppItem; readonly containers: readonly Container[] }) {
  const name = { stack: app.stack, app: app.name };
  const { value: routes = [] } = useRoutes(name);
  const usage = useRecentUsage();
  const usageTile = (label: string, measure: 'cpuMilli' | 'memoryBytes', format: (value: number) => string) => {
    const samples = containers.flatMap(({ id }) => usage.get(id)?.[measure].at(-1) ?? []);
    const reserved = sum(containers.map((container) => container[measure]));
    return (
      <Tile label={label} figure={samples.length === 0 ? '–' : format(sum(samples))}>
        {reserved > 0 && appText('reserved', { size: format(reserved) })}
      </Tile>
    );
  };
  return (
    <div class="tiles">
      <Tile label={appText('ready')} figure={`${readyText(app)} / ${app.desiredReplicas}`}>
        {appText('restarts', { count: sum(containers.map(({ restarts }) => restarts)) })}
      </Tile>
      {routes.length > 0 && <TrafficTiles name={name} />}
      {usageTile(appText('cpu'), 'cpuMilli', formatCpu)}
      {usageTile(appText('memory'), 'memoryBytes', formatBytes)}
    </div>
  );
}

function TrafficTiles({ name }: { readonly name: AppName }) {
  const { value = [] } = useList('listRoutes', {
    query: { ...name, stats: true },
    pollMs: POLL_MS,
    keyOf: ({ id }) => id,
  });
  const stats = value.flatMap((route) => route.stats ?? []);
  if (stats.length === 0) return null;
  const requests = sum(stats.map(({ requestsPerSecond }) => requestsPerSecond));
  const errors = sum(stats.map(({ errorsPerSecond }) => errorsPerSecond));
  // The percentiles of several routes cannot be combined.
  const [slowest, ...faster] = stats.flatMap(({ latencyMs }) => latencyMs ?? []).sort((a, b) => b.p99 - a.p99);
  return (
    <>
      <Tile label={t('route.requests')} figure={formatRate(requests)}>
        {requests > 0 ? appText('errors', { percent: ((100 * errors) / requests).toFixed(1) }) : appText('noRequests')}
        {stats.some(({ missing }) => missing.length > 0) && ` · ${appText('partial')}`}
      </Tile>
      <Tile label={t('route.p99')} figure={formatLatency(slowest?.p99)}>
        {slowest !== undefined &&
          appText(faster.length > 0 ? 'slowestRoute' : 'median', { time: formatLatency(slowest.p50) })}
      </Tile>
    </>
  );
}

interface TileProps {
  readonly label: string;
  readonly figure: string;
  readonly children: ComponentChildren;
}

function Tile({ label, figure, children }: TileProps) {
  return (
    <div class="tile">
      <span class="muted">{label}</span>
      <span class="figure">{figure}</span>
      <span class="muted small">{children}</span>
    </div>
  );
}
