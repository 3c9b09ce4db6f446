import { type Message, msg } from '../../../../../protocol/messages/message.ts';
import type { BuildDefinition, GitSource } from '../../../../../protocol/schemas/stacks/build-definition.ts';
import type { BuildWebhook } from '../../../../../protocol/schemas/stacks/build-trigger.ts';
import { stackIdOf, stackNameOf } from '../../../../foundation/catalog/core/stack-id.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { stackRecords } from '../../../../workloads/apps/records.ts';
import { type GitStackRecord, gitStackRecords } from '../../../deploys/git-records.ts';
import { readTriggerState, readWebhookSecret, type SubjectId } from '../../../deploys/trigger-records.ts';
import { definitionNotFound } from '../../core/queue.ts';
import { matchesRef } from '../../core/refs.ts';
import { definitionRecords, queueKey } from '../../records.ts';

export type StackSubject = GitStackRecord & { readonly definition?: undefined; readonly git: GitSource };
export type DefinitionSubject = BuildDefinition & { readonly definition: string; readonly git: GitSource };

/** What the watcher follows a repository for. */
export type Subject = StackSubject | DefinitionSubject;

export function readSubject(view: CatalogView, { stack, definition }: SubjectId): Subject | undefined {
  if (definition === undefined) {
    const record = view.get(gitStackRecords.key(stack));
    return record && { ...record, git: record.settings };
  }
  const record = view.get(definitionRecords.key(stack, definition));
  return record && { ...record, definition, git: record.spec.git };
}

/** Returns the key of the record that has a subject's settings. */
export const settingsKeyOf = (id: SubjectId): string => (id.definition ? queueKey(id) : gitStackRecords.key(id.stack));

export const stewardKeyOf = (id: SubjectId): string => (id.definition ? queueKey(id) : stackRecords.key(id.stack));

export const subjectNotFound = ({ stack, definition }: SubjectId): Message =>
  definition ? definitionNotFound({ stack, definition }) : msg('pushes.not-connected', { stack });

/** Checks whether a push to a ref may concern a subject. A preview has a pinned commit, and follows none. */
export const mayFollow = (subject: Subject, ref: string): boolean =>
  !('pin' in subject) && matchesRef(subject.git, ref);

/** Returns the end of a webhook's path. It has the stack's ID, so a rename does not change it. No ID or name contains `_`. */
export const webhookNameOf = (view: CatalogView, { stack, definition }: SubjectId): string =>
  [stackIdOf(view, stack), definition ?? []].flat().join('_');

/** Reverses `webhookNameOf`. */
export function subjectOfWebhook(view: CatalogView, name: string): Subject | undefined {
  const [stackId = '', definition] = name.split('_');
  const subject = readSubject(view, { stack: stackNameOf(view, stackId), definition });
  // The first name of a deleted stack may now be that of another.
  return subject && webhookNameOf(view, subject) === name ? subject : undefined;
}

/** Describes a subject's webhook, without its secret. */
export function webhookOf(view: CatalogView, subject: SubjectId & Pick<Subject, 'uid'>): BuildWebhook {
  const { deliveries, problem } = readTriggerState(view, subject);
  return {
    path: `/v1/webhooks/${webhookNameOf(view, subject)}`,
    isEnabled: readWebhookSecret(view, subject) !== undefined,
    deliveries: deliveries.toReversed(),
    ...(problem && { pollProblem: problem }),
  };
}
