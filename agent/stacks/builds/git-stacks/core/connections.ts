import { ShoalError } from '../../../../../protocol/errors.ts';
import { ulid } from '../../../../../protocol/ids.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import type { GitSettings } from '../../../../../protocol/schemas/stacks/git-stack.ts';
import type { GitStackRequest } from '../../../../../protocol/schemas/stacks/git-stack-requests.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
} from '../../../../foundation/catalog/core/verdict.ts';
import { noSuchStack, readStack } from '../../../../workloads/apps/core/stacks.ts';
import { runningOperationOf } from '../../../deploys/core/stacks.ts';
import { type GitStackRecord, gitStackRecords, pushRecords, readPushState } from '../../../deploys/git-records.ts';
import { parseGitUrl } from '../../core/git-url.ts';
import { ownedNow, refuseSecrets } from '../../core/rights.ts';
import { decideDelivery } from '../../triggers/core/deliveries.ts';
import { addPush, isSameHead } from './pushes.ts';

type SettingChanges = Pick<GitStackRequest, keyof GitSettings>;

/** Applies a request to a stack's settings. @throws ShoalError invalid-request without a valid URL */
export function mergeSettings(stack: string, before: GitSettings | undefined, changes: SettingChanges): GitSettings {
  const url = changes.url ?? before?.url;
  if (url === undefined) throw new ShoalError('invalid-request', msg('pushes.not-connected', { stack }));
  // A token must not go to another server, and a deploy key does not work over HTTP.
  const [old, next] = [parseGitUrl(before?.url ?? url), parseGitUrl(url)];
  const isMoved = old.host !== next.host || old.scheme !== next.scheme;
  const merged = Object.entries({ ...before, ...(isMoved && { auth: null }), ...changes });
  return { ...Object.fromEntries(merged.filter(([, value]) => value !== null)), url };
}

/** Returns the ref that a stack follows. `HEAD` stands for the repository's default branch. */
export const followedRef = ({ branch }: GitSettings): string =>
  branch === undefined ? 'HEAD' : `refs/heads/${branch}`;

/** Saves a stack's repository, and queues a push for `head` or for a new pinned commit. */
export function connect(
  { stack, settings, pin, head, options = {} }: CommandOf<'git-stack.put'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  if (readStack(view, stack) === undefined) return noSuchStack(stack);
  const running = runningOperationOf(view, stack);
  if (running?.kind === 'stack-remove')
    return refuse('in-progress', msg('stacks.in-progress', { stack, id: running.id }));
  const missing = refuseSecrets(view, pin?.parent ?? stack, [settings.auth?.secret ?? []].flat(), '/auth/secret');
  if (missing !== undefined) return missing;
  const key = gitStackRecords.key(stack);
  const before = view.get(key);
  const owned = ownedNow(view, stack);
  const value: GitStackRecord = {
    ...owned,
    uid: before?.uid ?? ulid(context.nowMs, context.rng),
    settings,
    ...(pin && { pin }),
    ...(before?.webhookSecret && { webhookSecret: before.webhookSecret }),
    isStarted: before?.isStarted || (head ?? pin) !== undefined,
    createdAt: before?.createdAt ?? timestamp(context),
    updatedAt: timestamp(context),
  };
  const { problem: _solved, ...state } = readPushState(view, value);
  const pushed = head ?? (pin && !isSameHead(state.head, pin) ? pin : undefined);
  if (pushed === undefined) return accept({}, { key, value });
  const origin = head
    ? ({ trigger: 'manual', options, createdBy: context.actor.id } as const)
    : ({ trigger: 'webhook' } as const);
  const queued = addPush(state, pushed, origin, view, context);
  return queued.ok ? { ...queued, ...accept({}, { key, value }, ...queued.writes) } : queued;
}

/** The controller then cancels the stack's open push and its builds, and deletes its history. */
export const disconnect = ({ stack }: GitStackRecord): Verdict =>
  accept({}, { key: gitStackRecords.key(stack), value: undefined });

export const setWebhook = (
  { webhookSecret: _replaced, ...gitStack }: GitStackRecord,
  { stack, encrypted }: CommandOf<'git-stack.set-webhook'>,
): Verdict =>
  accept(
    {},
    { key: gitStackRecords.key(stack), value: { ...gitStack, ...(encrypted && { webhookSecret: encrypted }) } },
  );

/** Any branch may have become the default branch. */
export const mayFollow = ({ settings, pin }: GitStackRecord, ref: string): boolean =>
  pin === undefined && (settings.branch === undefined ? ref.startsWith('refs/heads/') : ref === followedRef(settings));

export function deliver(
  stack: GitStackRecord,
  command: CommandOf<'git-stack.deliver'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const log = { key: pushRecords.key(stack.stack), value: readPushState(view, stack) };
  return decideDelivery(log, command, (ref) => mayFollow(stack, ref), context);
}
