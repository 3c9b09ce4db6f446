import Type from 'typebox';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { BuildIdSchema } from '../../../protocol/schemas/stacks/build.ts';
import { TriggerProblem, WebhookDelivery } from '../../../protocol/schemas/stacks/build-trigger.ts';
import { GitHead } from '../../../protocol/schemas/stacks/git-stack.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';
import type { CatalogView, Write } from '../../foundation/catalog/core/verdict.ts';

/** Names what is watched: a build definition, or without `definition` the stack's own repository. */
export interface SubjectId {
  readonly stack: string;
  readonly definition?: string | undefined;
}

/** A record with another `uid` is that of an earlier subject with the same name, and counts as absent. */
type Owner = SubjectId & { readonly uid: string };
const ownerFields = { stack: Name, definition: Type.Optional(Name), uid: Type.String({ maxLength: 32 }) };

export const ownerFieldsOf = ({ stack, definition, uid }: Owner) => ({ stack, ...(definition && { definition }), uid });

const perSubject = {
  isPerStack: true,
  // No definition has that name.
  path: ({ stack, definition = '_' }: SubjectId) => `${stack}/${definition}`,
  idOf: (id: SubjectId) => [id] as const,
  topics: ['apps', 'builds'],
} as const;

/** Webhook secrets. Only users write them, so a delivery during a partition cannot bring back an old secret. */
export const webhookRecords = defineRecordKind({
  ...perSubject,
  name: 'buildhooks',
  schema: Type.Object({ ...ownerFields, encrypted: Type.String() }),
});

const TriggerState = Type.Object({
  ...ownerFields,
  /** Oldest first. */
  deliveries: Type.Array(WebhookDelivery),
  /** Hashes of the URL and patterns, and of each matching ref with its commit. */
  seen: Type.Optional(Type.Object({ source: Type.String(), heads: Type.Array(Type.String()) })),
  problem: Type.Optional(TriggerProblem),
  /** Identifies the base images for which a rebuild was last started, so that a failed or undone one is not repeated. */
  rebuiltFor: Type.Optional(Type.String()),
  /** For a stack, the last head that became a push. It is not compared with what runs, so a rollback holds until the head moves. */
  head: Type.Optional(GitHead),
  /** For a definition, the last build that was deployed. It outlives the record of that build. */
  deployed: Type.Optional(Type.Object({ ...GitHead.properties, id: BuildIdSchema })),
});
export type TriggerState = Type.Static<typeof TriggerState>;

/** What the watcher has seen and done for each subject. */
export const triggerRecords = defineRecordKind({ ...perSubject, name: 'buildtriggers', schema: TriggerState });

export function readTriggerState(view: CatalogView, owner: Owner): TriggerState {
  const state = view.get(triggerRecords.key(owner));
  return state?.uid === owner.uid ? state : { ...ownerFieldsOf(owner), deliveries: [] };
}

export const triggerStateWrite = (value: TriggerState): Write => ({ key: triggerRecords.key(value), value });

/** Returns the encrypted secret of a subject's webhook, if that is enabled. */
export function readWebhookSecret(view: CatalogView, owner: Owner): string | undefined {
  const record = view.get(webhookRecords.key(owner));
  return record?.uid === owner.uid ? record.encrypted : undefined;
}
