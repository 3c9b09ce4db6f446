import { definePoint } from '../../foundation/lib/extensions.ts';
import type { MetricDefinition } from '../../foundation/lib/module.ts';

export const laterMetric = definePoint<MetricDefinition>({
  name: 'metrics.laterMetric',
  description: 'Adds a Prometheus metric. The modules before `metrics` return theirs from their factory',
});
