import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import { type GitHead, GitSettings, PushOptions } from '../../../../protocol/schemas/stacks/git-stack.ts';
import type { GitStackRequest } from '../../../../protocol/schemas/stacks/git-stack-requests.ts';
import { StackSettings } from '../../../../protocol/schemas/stacks/stack-source.ts';
import { checkRestrictedFields } from '../../../foundation/access/core/access.ts';
import type { PlanContext } from '../../../workloads/apps/api.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { generatedKeyOf, pushesOf } from '../../deploys/core/push-states.ts';
import { gitStackRecords, readPushState } from '../../deploys/git-records.ts';
import { settingsCommand } from '../../deploys/source/load-stack.ts';
import { currentSource } from '../../deploys/source/stored-source.ts';
import { ownedNow } from '../core/rights.ts';
import { needsDeployKey } from '../deploy-keys.ts';
import type { GitStacksApi } from './api.ts';
import { mergeSettings } from './core/connections.ts';
import type { GitStacksDeps } from './deps.ts';
import { type Connection, connectedStack, findHead } from './repository.ts';
import { withPlan } from './with-plan.ts';

/** Returns the fields of a request that a schema has. */
const fieldsOf = <T extends object, P extends object>(request: T, { properties }: { readonly properties: P }) =>
  Object.fromEntries(Object.entries(request).filter(([name]) => name in properties)) as Pick<T, keyof P & keyof T>;

/** Answers the requests about a stack's repository, on any member. */
export const createGitStacks = (deps: GitStacksDeps): GitStacksApi['gitStacks'] => ({
  get(stack) {
    const gitStack = connectedStack(deps.records, stack);
    const { head, problem, deliveries } = readPushState(deps.records, gitStack);
    const pushes = pushesOf(deps.records, stack);
    const { settings } = gitStack;
    const webhook = {
      path: `/v1/webhooks/${stack}`,
      isEnabled: gitStack.webhookSecret !== undefined,
      deliveries: deliveries.toReversed(),
      ...(problem && { pollProblem: problem }),
    };
    return { name: stack, settings, webhook, pushes, ...(head && { head }), ...(problem && { problem }) };
  },

  async connectCommands(stack, request, context) {
    const { stack: gitStack, changes, options } = readRequest(deps, stack, request, context);
    const { settings, pin } = gitStack;
    const put = { kind: 'git-stack.put', stack, settings, ...(pin && { pin }) } as const;
    const saves: Command[] = Object.keys(changes).length > 0 ? [await settingsCommand(deps, stack, changes)] : [];
    if (request.deploy === false) return [...saves, put];
    const head = await headOf(deps, gitStack, request, context);
    if (request.keepCommit)
      return [...saves, put, { kind: 'git-stack.push', stack, trigger: 'variables', ...head, options }];
    return [...saves, { ...put, head, options }];
  },

  async plan(stack, request, context) {
    const { stack: gitStack, ...given } = readRequest(deps, stack, request, context);
    const push = { ...(await headOf(deps, gitStack, request, context)), ...given };
    return withPlan(deps, gitStack, push, context.signal, async ({ shown }) => shown);
  },

  async planPush(stack, id, { signal }) {
    const gitStack = connectedStack(deps.records, stack);
    const push = readPushState(deps.records, gitStack).pushes.find((each) => each.id === id);
    if (push === undefined) throw new ShoalError('not-found', msg('pushes.not-waiting', { stack }));
    return withPlan(deps, gitStack, push, signal, async ({ shown }) => shown);
  },
});

/** Splits a request into the stack as it would be saved, the changes of its source, and the options of one push. */
function readRequest({ records }: GitStacksDeps, stack: string, request: GitStackRequest, { actor }: PlanContext) {
  // A restricted actor only asks for the head. It has confirmed no risk, so the push waits for a user if it has one.
  checkRestrictedFields(actor, request, request.acceptedRisks?.length ? [] : ['acceptedRisks']);
  const before = records.get(gitStackRecords.key(stack));
  const edits = fieldsOf(request, GitSettings);
  const owned = ownedNow(records, stack);
  // It would send its parent's login to another server.
  if (before?.pin && Object.keys(edits).length > 0)
    throw new ShoalError('conflict', msg('pushes.pinned', { stack, parent: before.pin.parent }));
  // A new owner who only changes a variable has not decided to trust the repository.
  if (before?.team !== undefined && before.team !== owned.team && request.url === undefined)
    throw new ShoalError('conflict', msg('pushes.owner-changed', { stack }));
  const merged = mergeSettings(stack, before?.settings, edits);
  const key = needsDeployKey(merged.auth) ? generatedKeyOf(before) : undefined;
  const ownTeam = actor.role === 'admin' ? undefined : actor.teams?.find(({ role }) => role !== 'guest')?.team;
  const gitStack: Connection = {
    ...owned,
    settings: { ...merged, ...(key && { auth: key }) },
    ...(before?.pin && { pin: before.pin }),
    futureTeam: owned.team || readStack(records, stack) ? undefined : (actor.chosenTeam ?? ownTeam),
  };
  const { composeFiles: _inSettings, ...rest } = request;
  const changes: StackSettings = fieldsOf(rest, StackSettings);
  return {
    stack: gitStack,
    changes,
    options: actor.restriction ? { acceptedRisks: [] } : fieldsOf(request, PushOptions),
  };
}

async function headOf(
  deps: GitStacksDeps,
  gitStack: Connection,
  { keepCommit }: GitStackRequest,
  { signal }: PlanContext,
): Promise<GitHead> {
  const { stack, settings } = gitStack;
  if (needsDeployKey(settings.auth)) throw new ShoalError('invalid-request', msg('pushes.key-first'));
  const head = await findHead(deps, gitStack, signal);
  if (!keepCommit) return head;
  // The new push supersedes one that is under way, whose commit must not get lost.
  const [latest] = pushesOf(deps.records, connectedStack(deps.records, stack).stack);
  const commit = latest && !latest.finishedAt ? latest.commit : currentSource(deps, stack).commit;
  return { ...head, commit: commit ?? head.commit };
}
