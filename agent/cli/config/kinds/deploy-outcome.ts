import { formatNotice } from '../../../../protocol/compose/format-notice.ts';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { Stack, StackPlan, StackRequest } from '../../../../protocol/schemas/stacks/stack.ts';
import { CliError, hasCode } from '../../cli-error.ts';
import type { Review, Runner } from '../kind.ts';
import type { Mesh } from '../mesh.ts';
import { closedRouteNotes, closedRoutesOf } from './app-routes.ts';

/** What the files mean for a stack's source. Without `run`, they change nothing. */
export interface Outcome extends Review {
  run?(runner: Runner): Promise<unknown>;
}

/** Deploys a change of the stored source, unless the planner finds that it is none, or that it would undo a rollback. */
export async function deployOutcome(
  { name: stack, status }: Pick<Stack, 'name' | 'status'>,
  change: StackRequest,
  mesh: Mesh,
): Promise<Outcome> {
  const body = { ...change, ...(await closedRoutesOf(stack, mesh)) };
  const request = { params: { stack }, body, isSafeToRetry: true };
  const plan = await mesh.api.call('planStack', request);
  const { sourceChanges, rolledBackDeploy } = plan;
  if (rolledBackDeploy !== undefined)
    return {
      changed: [],
      isHeld: true,
      notes: [`its rollback holds; to undo it: shoal stack rollback ${stack} --to ${rolledBackDeploy}`],
    };
  const changed = [
    ...(sourceChanges ?? (body.reset ? [] : ['files'])),
    ...(status === 'failed' ? ['its last deploy has failed'] : []),
    ...plan.apps.flatMap((app) => (app.change === 'remove' ? `apps.${app.name}` : [])),
    ...(body.reset ? createdApps(plan).map((name) => `missing.${name}`) : []),
  ];
  if (changed.length === 0) return { changed };
  // If a change of a git stack needs builds, it is planned again as a push, and only the errors of that plan count.
  const isLeftToPush = Boolean(plan.builds?.length) && !body.compose?.images;
  return {
    changed,
    notes: closedRouteNotes(body),
    plan: isLeftToPush ? plan : checkPlan(plan),
    async run(runner) {
      const acceptedRisks = await runner.accept(stack, plan);
      await runner.follow(await mesh.api.send('deployStack', { ...request, body: { ...body, acceptedRisks } }));
    },
  };
}

const createdApps = ({ apps }: StackPlan): string[] =>
  apps.flatMap(({ name, change }) => (change === 'create' ? name : []));

/** Repeats the current deploy, and keeps all overrides. */
export const REPEAT: StackRequest = { reset: { only: [] } };

/** Lists the apps of a stack's source that were deleted by hand. Only a plan knows which apps the source has. */
export async function missingApps(stack: string, mesh: Mesh): Promise<string[]> {
  const plan = await tryPlan(stack, REPEAT, mesh);
  return plan ? createdApps(plan) : [];
}

/** Returns undefined if the mesh refuses to plan a request, as it does for a reset while the last deploy is incomplete. */
export async function tryPlan(stack: string, body: StackRequest, { api }: Mesh): Promise<StackPlan | undefined> {
  try {
    return await api.call('planStack', { params: { stack }, body, isSafeToRetry: true });
  } catch (error) {
    if ((['conflict', 'not-found', 'forbidden'] as const).some((code) => hasCode(error, code))) return undefined;
    throw error;
  }
}

/** Returns a plan that has no errors. @throws CliError that lists them */
export function checkPlan(plan: StackPlan): StackPlan {
  const errors = plan.notices.filter(({ level }) => level === 'error').map(formatNotice);
  if (errors.length > 0) throw new CliError(exitCodes.usage, errors.join('\n'));
  return plan;
}

/** Checks whether any list or map in a request has an item. */
export const hasItems = (request: object): boolean =>
  Object.values(request).some((value) => typeof value === 'object' && Object.keys(value).length > 0);
