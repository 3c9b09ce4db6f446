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
import { type GitStackRecord, gitStackRecords } from '../../../deploys/git-records.ts';
import { readTriggerState } from '../../../deploys/trigger-records.ts';
import { parseGitUrl } from '../../core/git-url.ts';
import { refuseSecrets } from '../../core/rights.ts';
import { addPush, isSameHead } from './pushes.ts';

type SettingChanges = Pick<GitStackRequest, keyof GitSettings>;

/** Applies a request to a stack's settings. @throws ShoalError invalid-request without a valid URL, or for several lines of commits */
export function mergeSettings(stack: string, before: GitSettings | undefined, changes: SettingChanges): GitSettings {
  const url = changes.url ?? before?.url;
  if (url === undefined) throw new ShoalError('invalid-request', msg('pushes.not-connected', { stack }));
  // A token must not go to another server, and a deploy key does not work over HTTP.
  const old = parseGitUrl(before?.url ?? url);
  const next = parseGitUrl(url);
  const isMoved = old.host !== next.host || old.scheme !== next.scheme;
  const { branch, tag } = changes;
  if (branch && (tag || branch.includes('*'))) throw new ShoalError('invalid-request', msg('triggers.one-line'));
  const replaced = { ...(isMoved && { auth: null }), ...((branch || tag) && { branch: null, tag: null }) };
  const merged = Object.entries({ ...before, ...replaced, ...changes });
  return { ...Object.fromEntries(merged.filter(([, value]) => value !== null)), url };
}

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
  const value: GitStackRecord = {
    stack,
    uid: before?.uid ?? ulid(context.nowMs, context.rng),
    settings,
    ...(pin && { pin }),
    isStarted: before?.isStarted || (head ?? pin) !== undefined,
    createdAt: before?.createdAt ?? timestamp(context),
    updatedAt: timestamp(context),
  };
  const pushed = head ?? (pin && !isSameHead(readTriggerState(view, value).head, pin) ? pin : undefined);
  if (pushed === undefined) return accept({}, { key, value });
  const origin = head
    ? ({ trigger: 'manual', options, createdBy: context.actor.id } as const)
    : ({ trigger: 'webhook' } as const);
  const queued = addPush(value, pushed, origin, view, context);
  return queued.ok ? { ...queued, ...accept({}, { key, value }, ...queued.writes) } : queued;
}

/** The controller then cancels the stack's open push and its builds. */
export const disconnect = ({ stack }: GitStackRecord): Verdict =>
  accept({}, { key: gitStackRecords.key(stack), value: undefined });
