import { formatMessage, fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Push } from '../../../../protocol/schemas/stacks/git-stack.ts';
import { stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import { pushesOf } from '../../../stacks/deploys/core/push-states.ts';
import type { SentStatus } from '../records.ts';
import { publicReasonOf, stateOf, urlOf } from './present.ts';
import { type CommitStatus, pullRefOf } from './pull-request.ts';
import { isTrusted } from './pull-requests.ts';
import { readPreviews } from './settings.ts';

/** GitHub refuses a longer description, and one with characters of four bytes. */
const DESCRIPTION_LENGTH_MAX = 140;

export type WantedStatus = CommitStatus & Pick<SentStatus, 'version'>;

/** A forge can require a status by its name, so a rename of the stack keeps that. */
const contextOf = (view: CatalogView, stack: string): string => `shoal/${stackIdOf(view, stack)}`;

function describe(message: Message): string {
  const text = formatMessage(message).replace(/[\s\p{C}\u{10000}-\u{10ffff}]+/gu, ' ');
  return text.length > DESCRIPTION_LENGTH_MAX ? `${text.slice(0, DESCRIPTION_LENGTH_MAX - 3)}...` : text;
}

function outcomeOf(view: CatalogView, stack: string, push: Push): readonly [CommitStatus['state'], Message] {
  const { state, detail, number } = push;
  // No user has read the plan of a push. The texts stay in the mesh, because they can name the app's data.
  const count = push.notices.filter(({ level }) => level === 'warning').length;
  if (state === 'succeeded')
    return [
      state,
      count > 0 ? msg('forges.deployed-with-warnings', { stack, count }) : msg('forges.deployed', { stack, number }),
    ];
  if (state === 'failed') return [state, publicReasonOf(view, stack, push)];
  if (state === 'waiting') return [state, detail ? fromDetail({ ...push, detail }) : msg('forges.waiting', { stack })];
  return ['running', msg('forges.deploying')];
}

const ofPushes = (view: CatalogView, stack: string): WantedStatus[] =>
  pushesOf(view, stack)
    .filter(({ state }) => state !== 'superseded')
    .map((push) => {
      const { id, commit, ref } = push;
      const [state, reason] = outcomeOf(view, stack, push);
      const url = state === 'succeeded' && urlOf(view, stack);
      // An older push loses its notices, which must not replace the reason that the forge has.
      const version = `${id} ${state}`;
      return {
        commit,
        ref,
        context: contextOf(view, stack),
        state,
        description: describe(reason),
        version,
        ...(url && { url }),
      };
    });

const PREVIEW_STATES = {
  'needs-approval': 'waiting',
  queued: 'waiting',
  deploying: 'running',
  running: 'succeeded',
  failed: 'failed',
} as const;

function ofPreviews(view: CatalogView, stack: string): WantedStatus[] {
  const record = readPreviews(view, stack);
  const { repository, pullRequests } = record;
  // Anyone can open a pull request with the commit of another.
  return pullRequests
    .toSorted((a, b) => Number(isTrusted(b)) - Number(isTrusted(a)))
    .flatMap((entry) => {
      const { commit, stack: previewStack = '', number, isFork } = entry;
      const { state, reason } = stateOf(view, record, entry);
      if (state === 'removed' || repository === undefined || /^0+$/.test(commit)) return [];
      const url = state === 'running' && urlOf(view, previewStack);
      const description = describe(reason ?? (url ? msg('forges.preview-ready', { url }) : msg('forges.deploying')));
      return {
        commit,
        context: `${contextOf(view, stack)}/preview`,
        state: PREVIEW_STATES[state],
        description,
        version: hashHex(description),
        ...(url && { url }),
        ...(isFork && { ref: pullRefOf(repository.type, number) }),
      };
    });
}

const isSameSubject = (a: Pick<SentStatus, 'commit' | 'context'>, b: typeof a): boolean =>
  a.commit === b.commit && a.context === b.context;

/**
 * Compares the statuses that a stack's forge should show with those that it was sent. One that would stay pending for ever, as after
 * a newer push or a closed pull request, is cancelled.
 *
 * @returns what to send, the most important first, and what is still worth remembering
 */
export function planStatuses(
  view: CatalogView,
  stack: string,
  sent: readonly SentStatus[],
): { due: WantedStatus[]; kept: SentStatus[] } {
  const wanted = [...ofPushes(view, stack), ...ofPreviews(view, stack)].filter(
    (status, index, all) => all.findIndex((other) => isSameSubject(other, status)) === index,
  );
  const isWanted = (status: SentStatus) => wanted.some((other) => isSameSubject(other, status));
  const kept = sent.filter((status) => isWanted(status) || !status.isFinal);
  const changed = wanted.filter(
    (status) => sent.find((other) => isSameSubject(other, status))?.version !== status.version,
  );
  const description = describe(msg('forges.cancelled'));
  const cancelled = kept
    .filter((status) => !isWanted(status))
    .map(({ isFinal: _, ...status }): WantedStatus => ({ ...status, state: 'cancelled', description }));
  // Cancellations go before new pending statuses, which limits how many are remembered.
  const { waiting = [], others = [] } = Object.groupBy(changed, ({ state }) =>
    state === 'waiting' ? 'waiting' : 'others',
  );
  return { due: [...others, ...cancelled, ...waiting], kept };
}

/** Remembers a status that the forge has accepted. */
export function withSent(sent: readonly SentStatus[], status: WantedStatus): SentStatus[] {
  const { commit, context, ref, version, state } = status;
  const others = sent.filter((other) => !isSameSubject(other, status));
  const isFinal = state === 'succeeded' || state === 'failed';
  return state === 'cancelled' ? others : [...others, { commit, context, ...(ref && { ref }), version, isFinal }];
}
