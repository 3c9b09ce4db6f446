import type { RealHost } from '../../../test/framework/real-host.ts';
import { round } from './results.ts';

/** Returns an agent's event-loop lag since the previous call: how late a 10 ms timer fires, in milliseconds. */
export async function lagOf(host: RealHost): Promise<{ p50: number; p99: number; max: number }> {
  const { body } = await host.api<string>('GET', '/metrics');
  const ms = (quantile: string) => {
    const match = new RegExp(`^\\S*eventloop_lag_${quantile}_seconds(?:\\{.*\\})? (\\S+)`, 'm').exec(body);
    return round(Number(match?.[1]) * 1_000, 1);
  };
  return { p50: ms('p50'), p99: ms('p99'), max: ms('max') };
}
