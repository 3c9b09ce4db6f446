import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { GitStack } from '../../../../protocol/schemas/stacks/git-stack.ts';
import type { GitStackPlan, GitStackRequest } from '../../../../protocol/schemas/stacks/git-stack-requests.ts';
import type { PlanContext } from '../../../workloads/apps/api.ts';

/** What routes use of the stacks that follow a git repository. */
export interface GitStacksApi {
  readonly gitStacks: {
    /** @throws ShoalError not-found */
    get(stack: string): GitStack;
    /** Looks up the head, and returns the commands that save a request, in order. @throws ShoalError the error of git */
    connectCommands(stack: string, request: GitStackRequest, context: PlanContext): Promise<Command[]>;
    /** Plans a request. It builds nothing and stores nothing. */
    plan(stack: string, request: GitStackRequest, context: PlanContext): Promise<GitStackPlan>;
    /** Plans a push against the stack as it is now. @throws ShoalError not-found */
    planPush(stack: string, id: string, context: PlanContext): Promise<GitStackPlan>;
  };
}
