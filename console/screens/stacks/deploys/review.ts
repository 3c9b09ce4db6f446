import type { GitStackPlan, GitStackRequest } from '../../../../protocol/schemas/stacks/git-stack-requests.ts';
import type { StackPlan, StackRequest } from '../../../../protocol/schemas/stacks/stack.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import type { Change } from '../changes/change.ts';
import { pushLink } from './display.ts';

/** The agent fetches a commit before it can answer, and limits that time itself. */
const GIT_TIMEOUT_MS = 300_000;

/** A plan, with the request that applies it. */
export interface Review {
  readonly plan: StackPlan;
  readonly git?: GitStackPlan;
  /** The user's pending changes, which led to the plan. */
  readonly changes?: readonly Change[];
  /** Describes a deploy that was made while the user was editing. */
  readonly conflict?: string | undefined;
  /** Starts the deploy, and returns the link to its progress. @throws ApiProblem */
  readonly deploy: (acceptedRisks: string[]) => Promise<string>;
}

export const isDeployable = ({ plan }: Review): boolean => plan.notices.every(({ level }) => level !== 'error');

/** Plans a change of a stack's source. A promotion then deploys what was planned, even if the other stack changes. */
export async function reviewSource(stack: string, body: StackRequest): Promise<Review> {
  const params = { stack };
  const plan = await call('planStack', { params, body });
  return {
    plan,
    deploy: async (acceptedRisks) => {
      const { id } = await call('deployStack', { params, body: { ...body, promote: plan.promotion, acceptedRisks } });
      return linkTo(['operations', id]);
    },
  };
}

export async function reviewRollback(stack: string, to: number): Promise<Review> {
  const params = { stack };
  return {
    plan: await call('planStackRollback', { params, body: { to } }),
    deploy: async (acceptedRisks) =>
      linkTo(['operations', (await call('rollbackStack', { params, body: { to, acceptedRisks } })).id]),
  };
}

/** Plans the deploy of a commit with changed settings. It is the head of the branch only if the request says so. */
export async function reviewHead(stack: string, body: GitStackRequest): Promise<Review> {
  const request = { params: { stack }, body, timeoutMs: GIT_TIMEOUT_MS };
  const git = await call('planGitStack', request);
  return {
    plan: git.plan,
    git,
    deploy: async (acceptedRisks) => {
      const { push } = await call('connectStack', { ...request, body: { ...body, acceptedRisks } });
      return pushLink(stack, push?.id ?? '');
    },
  };
}

/** Loads the plan of a push that waits for a member. */
export async function reviewPush(stack: string, push: string): Promise<Review> {
  const request = { params: { stack, push }, timeoutMs: GIT_TIMEOUT_MS };
  const git = await call('getPushPlan', request);
  return {
    plan: git.plan,
    git,
    deploy: async () => {
      await call('confirmPush', { ...request, body: { planDigest: git.planDigest ?? '' } });
      return pushLink(stack, push);
    },
  };
}
