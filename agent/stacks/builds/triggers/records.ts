import Type from 'typebox';
import { Timestamp } from '../../../../protocol/schemas/foundation/common.ts';
import { GitCommit } from '../../../../protocol/schemas/stacks/build.ts';
import { BuildDefinition } from '../../../../protocol/schemas/stacks/build-definition.ts';
import { TriggerProblem, WebhookDelivery } from '../../../../protocol/schemas/stacks/build-trigger.ts';
import { defineRecordKind, type RecordKind } from '../../../foundation/catalog/core/record-kind.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';

const Owner = Type.Pick(BuildDefinition, ['stack', 'name', 'uid']);
type Owner = Type.Static<typeof Owner>;

const perDefinition = {
  isPerStack: true,
  path: (stack: string, name: string) => `${stack}/${name}`,
  idOf: ({ stack, name }: Owner) => [stack, name] as const,
  topics: ['builds'],
} as const;

/** Webhook secrets. Only users write them, so a delivery during a partition cannot bring back an old secret. */
export const webhookRecords = defineRecordKind({
  ...perDefinition,
  name: 'buildhooks',
  schema: Type.Object({ ...Owner.properties, encrypted: Type.String() }),
});

const BuiltCommit = Type.Object({ commit: GitCommit, committedAt: Timestamp, requestedAt: Timestamp });
export type BuiltCommit = Type.Static<typeof BuiltCommit>;

const TriggerState = Type.Object({
  ...Owner.properties,
  /** Oldest first. */
  deliveries: Type.Array(WebhookDelivery),
  /** Hashes of the polled URL and patterns, and of each matching ref with its commit. */
  polled: Type.Optional(Type.Object({ source: Type.String(), heads: Type.Array(Type.String()) })),
  pollProblem: Type.Optional(TriggerProblem),
  /** Identifies the base images for which a rebuild was last started, so that a failed one is not repeated. */
  rebuiltFor: Type.Optional(Type.String()),
  /** The last commit that was rolled out. It outlives the record of its build. */
  deployed: Type.Optional(BuiltCommit),
});
export type TriggerState = Type.Static<typeof TriggerState>;

/** What the triggers of each definition have already seen and done. */
export const triggerRecords = defineRecordKind({ ...perDefinition, name: 'buildtriggers', schema: TriggerState });

/** Reads a definition's record. One that an earlier definition of the same name left behind counts as absent. */
export function readOwned<T extends Owner>(
  view: CatalogView,
  kind: RecordKind<T, [string, string]>,
  { stack, name, uid }: Owner,
): T | undefined {
  const record = view.get(kind.key(stack, name));
  return record?.uid === uid ? record : undefined;
}

export const readState = (view: CatalogView, { stack, name, uid }: Owner): TriggerState =>
  readOwned(view, triggerRecords, { stack, name, uid }) ?? { stack, name, uid, deliveries: [] };

export const stateWrite = (value: TriggerState): Write => ({ key: triggerRecords.key(value.stack, value.name), value });
