import type { HealthProblem } from '../../protocol/schemas/health/health-problem.ts';
/** Returns an entry of the list of problems, for a fake API. */
export const fakeProblem = (fields: Partial<HealthProblem>): HealthProblem => ({
  id: fields.detail ?? 'id',
  kind: 'app.down',
  severity: 'critical',
  subject: 'shop/web',
  since: '2026-01-01T00:00:00.000Z',
  detail: 'It has no ready replicas',
  next: { operation: 'getApp', params: { stack: 'shop', app: 'web' } },
  effects: [],
  ...fields,
});
