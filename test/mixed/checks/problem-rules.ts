import { Check } from 'typebox/value';
import openApi from '../../../protocol/openapi.json' with { type: 'json' };
import type { HealthProblem, ProblemAction } from '../../../protocol/schemas/health/health-problem.ts';
import type { Doubt } from '../run.ts';

interface Route {
  readonly operationId: string;
  readonly parameters?: readonly { name: string; in: string; required?: boolean; schema: object }[];
  readonly requestBody?: { required?: boolean; content: Record<string, { schema: object }> };
}

const routes = new Map(
  Object.values(openApi.paths as unknown as Record<string, Record<string, Route>>)
    .flatMap((byMethod) => Object.entries(byMethod))
    .map(([method, route]) => [route.operationId, { ...route, method }]),
);
const fits = (schema: object, value: unknown): boolean => Check({ ...schema, components: openApi.components }, value);

const fitsInUrl = (schema: object, value: unknown): boolean => fits(schema, value) || fits(schema, String(value));

/** Says why an action is no valid request, by the API's reference. */
export function whyInvalid(action: ProblemAction): string | undefined {
  if (!('operation' in action)) return action.host && action.command ? undefined : 'it has no host or no command';
  const route = routes.get(action.operation);
  if (route === undefined) return 'the API has no such operation';
  for (const [place, given = {}] of Object.entries({ path: action.params, query: action.query })) {
    const known = route.parameters?.filter((each) => each.in === place) ?? [];
    const wrong =
      Object.keys(given).find((name) => known.every((each) => each.name !== name)) ??
      known.find(({ name, required, schema }) => (name in given ? !fitsInUrl(schema, given[name]) : required))?.name;
    if (wrong !== undefined) return `${wrong} is wrong`;
  }
  const schema = route.requestBody?.content['application/json']?.schema;
  const isValid = action.body === undefined ? !route.requestBody?.required : schema && fits(schema, action.body);
  return isValid ? undefined : 'the body is wrong';
}

export const canLoseData = (action: ProblemAction): boolean =>
  'operation' in action &&
  (routes.get(action.operation)?.method === 'delete' ||
    /^(restore|reset|remove|failOver|import|switch|convert)/.test(action.operation));

const OF_REPLICAS = /^(app\.(out-of-memory|crash-loop|down|degraded)|route\.(failing|errors))$/;
const OF_DOWN_HOST = /^host\.(lost|shut-down|agent-down|docker-down)$/;
/** A deploy ends within this time after its job has failed. */
const JOB_TO_DEPLOY_MS = 5_000;

/** Checks whether one entry of the list only reports the failure of another again. */
function repeats(one: HealthProblem, other: HealthProblem): boolean {
  if (OF_DOWN_HOST.test(other.kind)) return one.hostId === other.hostId && /^(app|volume\.unavailable)/.test(one.kind);
  if (one.stack === undefined || one.stack !== other.stack) return false;
  if (OF_REPLICAS.test(one.kind) && OF_REPLICAS.test(other.kind)) return one.app === other.app;
  const [reason] = one.evidence?.detail.split('\n') ?? [];
  return (
    one.kind === 'job.failed' &&
    ['deploy.failed', 'deploy.cancelled'].includes(other.kind) &&
    Math.abs(Date.parse(other.since) - Date.parse(one.since)) < JOB_TO_DEPLOY_MS &&
    reason !== undefined &&
    other.evidence?.detail.includes(reason) === true
  );
}

/** Finds where a list breaks the rules in docs/problems/alerts.md: one problem for a cause, and next steps that are valid and safe. */
export function* faultsOfList(listed: readonly HealthProblem[]): Generator<Doubt> {
  for (const one of listed)
    for (const other of listed.filter((each) => each !== one && repeats(one, each)))
      yield { kind: `${one.kind} repeats ${other.kind}`, detail: `${one.id} and ${other.id}` };
  for (const { id, kind, next, lastResort } of listed.flatMap((each) => [each, ...each.effects])) {
    // All kills of the simulation come from outside.
    if (kind === 'controller.skipped') yield { kind: 'a key is skipped without cause', detail: id };
    if (canLoseData(next)) yield { kind: `the step of ${kind} can lose data`, detail: JSON.stringify(next) };
    if (lastResort && !lastResort.detail.includes('discards'))
      yield { kind: `${kind} does not say what is discarded`, detail: lastResort.detail };
    for (const action of lastResort ? [next, lastResort.action] : [next]) {
      const why = whyInvalid(action);
      if (why) yield { kind: `invalid step of ${kind}`, detail: `${id}: ${JSON.stringify(action)}: ${why}` };
    }
  }
}
