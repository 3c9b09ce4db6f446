import { fromDetail, type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import {
  type Preview,
  type Previews,
  type PreviewsRecord,
  previewLimits,
  type TrackedPullRequest,
} from '../../../../protocol/schemas/data/preview.ts';
import type { Push } from '../../../../protocol/schemas/stacks/git-stack.ts';
import { type CatalogView, timestamp } from '../../../foundation/catalog/core/verdict.ts';
import { buildRecords } from '../../../stacks/builds/records.ts';
import { pushesOf } from '../../../stacks/deploys/core/push-states.ts';
import { liveRoutes } from '../../../traffic/ingress/core/live-routes.ts';
import { nameOf, readIngressSettings } from '../../../traffic/ingress/core/route-table.ts';
import { originOfName } from '../../../traffic/ingress/core/route-urls.ts';
import { deployStateOf } from '../../../workloads/apps/core/stacks.ts';
import { pullUrlOf } from './pull-request.ts';
import { expiryOf, isTrusted } from './pull-requests.ts';
import { readDomain, readPreviews } from './settings.ts';

/** Returns the shortest URL of a stack that has a name. In a preview, that is its front page. */
export function urlOf(view: CatalogView, stack: string): string | undefined {
  const [first] = liveRoutes(view, stack)
    .map((route) => ({ name: nameOf(route, readDomain(view)) ?? '*', path: route.path ?? '' }))
    .filter(({ name }) => !name.startsWith('*'))
    .sort((a, b) => a.name.length - b.name.length || a.path.length - b.path.length);
  return first && originOfName(first.name, readIngressSettings(view)) + first.path;
}

/** Says why a push has failed, without the output of a build or container, because anyone may be able to read a forge. */
export function publicReasonOf(view: CatalogView, stack: string, push: Push): Message {
  const error = push.notices.find(({ level }) => level === 'error');
  if (error?.at)
    return msg('common.labelled', {
      label: `${error.at.file}:${error.at.line} ${error.at.key}`.trim(),
      text: fromDetail(error),
    });
  if (error) return fromDetail(error);
  const build = push.builds.find(({ buildId: id }) => view.get(buildRecords.key({ stack, id }))?.state === 'failed');
  if (build) return msg('forges.build-failed', { stack, services: build.services });
  const { detail, operationId, builds } = push;
  if (detail && operationId === undefined && builds.length === 0) return fromDetail({ ...push, detail });
  return msg('forges.deploy-failed', { stack });
}

/** Returns why no preview of a stack can be deployed, if that is so. */
export function obstacleOf(view: CatalogView, stack: string): Message | undefined {
  if (readDomain(view) === undefined) return msg('previews.no-domain');
  return deployStateOf(view, stack)?.retained.length ? undefined : msg('previews.no-deploy', { stack });
}

/** Returns the state of a pull request's latest commit, with a reason that may be published. */
export function stateOf(
  view: CatalogView,
  record: PreviewsRecord,
  entry: TrackedPullRequest,
): { state: Preview['state']; reason?: Message } {
  const { stack, maxPreviews: max, pullRequests } = record;
  const { number, commit, stack: previewStack, problem } = entry;
  if (!isTrusted(entry))
    return {
      state: 'needs-approval',
      reason: msg('previews.needs-approval', { stack, number: String(number), commit }),
    };
  if (problem) return { state: 'failed', reason: fromDetail(problem) };
  if (previewStack === undefined && entry.removedCommit === commit)
    return { state: 'removed', reason: msg('previews.removed') };
  const [push] = pushesOf(view, previewStack);
  if (previewStack === undefined || push?.commit !== commit) {
    const isFull = previewStack === undefined && pullRequests.filter((each) => each.stack).length >= max;
    const reason = obstacleOf(view, stack) ?? (isFull ? msg('previews.limit-reached', { max }) : undefined);
    return reason ? { state: 'queued', reason } : { state: 'deploying' };
  }
  if (push.state === 'succeeded') {
    if (entry.isFork && record.copiesData) return { state: 'running', reason: msg('previews.fork-has-no-data') };
    return { state: 'running', ...(urlOf(view, previewStack) === undefined && { reason: msg('previews.no-route') }) };
  }
  if (push.state === 'waiting') return { state: 'queued', reason: msg('forges.waiting', { stack: previewStack }) };
  return push.finishedAt
    ? { state: 'failed', reason: publicReasonOf(view, previewStack, push) }
    : { state: 'deploying' };
}

function presentPreview(view: CatalogView, record: PreviewsRecord, entry: TrackedPullRequest): Preview {
  const { sent: _, removedCommit: __, problem: ___, copy: _copy, ...fields } = entry;
  const { state, reason } = stateOf(view, record, entry);
  const url = entry.stack && urlOf(view, entry.stack);
  const expiryMs = expiryOf(record, entry);
  return {
    ...fields,
    state,
    ...(reason && toDetail(reason, 1_024)),
    ...(url && { url }),
    ...(record.repository && { pullRequestUrl: pullUrlOf(record.repository, entry.number) }),
    ...(Number.isFinite(expiryMs) && { expiresAt: timestamp({ nowMs: expiryMs }) }),
  };
}

export function presentPreviews(view: CatalogView, stack: string): Omit<Previews, 'forge'> {
  const record = readPreviews(view, stack);
  const { isEnabled, maxPreviews, ttlMs, copiesData } = record;
  const partial = msg('previews.partial', { max: previewLimits.pullRequests, forks: previewLimits.unapproved });
  const reason = obstacleOf(view, stack) ?? (record.isPartial ? partial : undefined);
  const problem = isEnabled && (record.problem ?? (reason && toDetail(reason, 512)));
  const entries = isEnabled ? record.pullRequests.toSorted((a, b) => b.number - a.number) : [];
  return {
    isEnabled,
    maxPreviews,
    ttlMs,
    ...(copiesData && { copiesData }),
    variables: Object.keys(record.variables).sort(),
    items: entries.map((entry) => presentPreview(view, record, entry)),
    ...(problem && { problem }),
  };
}
