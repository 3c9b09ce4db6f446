import { Counter, Gauge, Registry } from 'prom-client';
import type { MetricDefinition } from '../../foundation/lib/module.ts';

/** Creates a Prometheus registry that reads the given metrics whenever it is scraped. */
export function createRegistry(definitions: readonly MetricDefinition[]): Registry {
  const registry = new Registry();
  for (const { name, help, type, labels, read } of definitions) {
    const options = {
      name,
      help,
      labelNames: labels,
      registers: [registry],
      async collect() {
        const samples = await read();
        metric.reset();
        if (typeof samples === 'number') metric.inc({}, samples);
        else for (const [labelValues, value] of samples) metric.inc(labelValues, value);
      },
    };
    const metric: Pick<Counter, 'reset'> & { inc(labels: Record<string, string>, value: number): void } =
      type === 'counter' ? new Counter(options) : new Gauge(options);
  }
  return registry;
}
