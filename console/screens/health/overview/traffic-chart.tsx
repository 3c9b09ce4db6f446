import { useEffect, useRef, useState } from 'preact/hooks';
import type { HourlyCounts, RecentTraffic } from '../../../../protocol/schemas/traffic/traffic.ts';
import { RECENT_APPS_MAX, RECENT_HOURS } from '../../../../protocol/traffic/recent-traffic.ts';
import { useItem } from '../../../store/resource.ts';
import { homeText } from '../../../text/home-text.ts';
import { language } from '../../../text/text.ts';

/** Each request asks every host, so it is rare, and waits until the user has stopped typing a filter. */
const POLL_MS = 60_000;
const SETTLE_MS = 400;
const BAR_PX = 5;
const HEIGHT_PX = 28;

/** Loads the hourly requests of the first apps of a list with one request. The last result stays while the list changes. */
export function useTraffic(names: readonly string[]): RecentTraffic | undefined {
  const wanted = names.slice(0, RECENT_APPS_MAX).sort().join();
  const [apps, setApps] = useState(wanted);
  useEffect(() => {
    const timer = setTimeout(() => setApps(wanted), SETTLE_MS);
    return () => clearTimeout(timer);
  }, [wanted]);
  const { value } = useItem('getRecentTraffic', { query: { apps: apps || undefined }, pollMs: POLL_MS });
  const last = useRef(value);
  last.current = value ?? last.current;
  return last.current;
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Draws the requests to some apps in each of the last 24 hours, with the failed ones in red. It waits until it has all the apps. */
export function TrafficChart({ apps, traffic }: { readonly apps: readonly string[]; readonly traffic: RecentTraffic }) {
  const items = traffic.items.filter(({ stack, app }) => apps.includes(`${stack}/${app}`));
  if (items.length === 0 || items.length < apps.length) return null;
  const hourly = (field: keyof HourlyCounts) =>
    Array.from({ length: RECENT_HOURS }, (_, hour) => sum(items.map((item) => item[field][hour] ?? 0)));
  const [requests, errors] = [hourly('requests'), hourly('errors')];
  const max = Math.max(1, ...requests);
  const bars = (counts: readonly number[]) =>
    counts
      .map((count, hour) =>
        count < 1 ? '' : `M${(hour + 0.5) * BAR_PX} ${HEIGHT_PX}v${-Math.max(2, (HEIGHT_PX * count) / max)}`,
      )
      .join('');
  const format = new Intl.NumberFormat(language.value, { notation: 'compact' }).format;
  const counts = { requests: format(sum(requests)), errors: format(sum(errors)) };
  const label = [
    homeText('traffic', counts),
    ...(traffic.missing.length > 0 ? [homeText('trafficMissing', { count: traffic.missing.length })] : []),
  ].join(' ');
  return (
    <div class="traffic" role="img" aria-label={label} title={label}>
      <svg width={RECENT_HOURS * BAR_PX} height={HEIGHT_PX} aria-hidden="true">
        <path class="idle" d={requests.map((_, hour) => `M${(hour + 0.5) * BAR_PX} ${HEIGHT_PX}v-2`).join('')} />
        <path d={bars(requests)} />
        {/* A few errors among many requests would colour the whole baseline. */}
        <path class="errors" d={bars(errors.map((count, hour) => (100 * count < (requests[hour] ?? 0) ? 0 : count)))} />
      </svg>
      <span>
        {traffic.missing.length > 0 && '≥ '}
        {homeText('requests', counts)}
      </span>
    </div>
  );
}
