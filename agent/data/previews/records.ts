import Type from 'typebox';
import { ForgeRecord, PreviewSettingsRecord, PullRequestsRecord } from '../../../protocol/schemas/data/preview.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { detailOf } from '../../../protocol/schemas/foundation/message.ts';
import { GitCommit } from '../../../protocol/schemas/stacks/build.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

const perStack = {
  isPerStack: true,
  path: (stack: string) => stack,
  idOf: ({ stack }: { readonly stack: string }) => [stack] as const,
  topics: ['apps'],
} as const;

/** The preview settings of a stack. The steward of this key does all of the stack's work with its forge. */
export const previewRecords = defineRecordKind({ ...perStack, name: 'previews', schema: PreviewSettingsRecord });

/** Apart from the settings, so that a change of those during a partition does not forget the other side's previews. */
export const pullRequestRecords = defineRecordKind({ ...perStack, name: 'pullrequests', schema: PullRequestsRecord });

export const forgeRecords = defineRecordKind({ ...perStack, name: 'forges', schema: ForgeRecord });

const SentStatus = Type.Object({
  commit: GitCommit,
  context: Type.String(),
  ref: Type.Optional(Type.String()),
  /** Changes when the status must be sent again. */
  version: Type.String(),
  isFinal: Type.Boolean(),
});
export type SentStatus = Type.Static<typeof SentStatus>;

/** The commit statuses that a stack's forge has, so that a new steward does not repeat them. */
export const statusRecords = defineRecordKind({
  ...perStack,
  name: 'forgestatuses',
  schema: Type.Object({ stack: Name, sent: Type.Array(SentStatus), problem: Type.Optional(detailOf(512)) }),
});
