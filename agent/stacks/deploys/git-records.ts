import Type from 'typebox';
import { Name, Timestamp } from '../../../protocol/schemas/foundation/common.ts';
import { BaseImages, BuildIdSchema } from '../../../protocol/schemas/stacks/build.ts';
import { GitPin, GitSettings } from '../../../protocol/schemas/stacks/git-stack.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';
import type { CatalogView, Write } from '../../foundation/catalog/core/verdict.ts';

const ownerFields = {
  stack: Name,
  /** Differs from that of an earlier connection of the same stack. */
  uid: Type.String({ maxLength: 32 }),
};

const perStack = {
  isPerStack: true,
  path: (stack: string) => stack,
  idOf: ({ stack }: { readonly stack: string }) => [stack] as const,
  topics: ['apps'],
} as const;

const GitStackRecord = Type.Object({
  ...ownerFields,
  settings: GitSettings,
  pin: Type.Optional(GitPin),
  /** Whether a deploy has been asked for. The pushes cannot tell, because they can lose a conflict that this record wins. */
  isStarted: Type.Boolean(),
  createdAt: Timestamp,
  updatedAt: Timestamp,
});
export type GitStackRecord = Type.Static<typeof GitStackRecord>;

/** The repository that a stack follows. Pushes never write it, so one during a partition cannot connect a stack again. */
export const gitStackRecords = defineRecordKind({ ...perStack, name: 'gitstacks', schema: GitStackRecord });

const PushBuild = Type.Object({
  /** Identifies its recipe. */
  key: Type.String(),
  buildId: BuildIdSchema,
  /** The hash of its inputs, by which a later push can take it over. */
  hash: Type.Optional(Type.String()),
  /** Its result. It outlives the record of the build. */
  image: Type.Optional(
    Type.Object({
      image: Type.String(),
      commit: Type.Optional(Type.String()),
      inputsHash: Type.Optional(Type.String()),
      baseImages: Type.Optional(BaseImages),
    }),
  ),
});
export type PushBuild = Type.Static<typeof PushBuild>;

const PushState = Type.Object({
  ...ownerFields,
  /** The builds of the last push that was planned. */
  work: Type.Optional(Type.Object({ pushId: Type.String(), builds: Type.Array(PushBuild) })),
});
export type PushState = Type.Static<typeof PushState>;

/** What has happened in the repository of each stack. The stack's steward writes it. */
export const pushRecords = defineRecordKind({ ...perStack, name: 'stackpushes', schema: PushState });

/** Reads what has happened in a stack's repository. The state of an earlier connection counts as absent. */
export function readPushState(view: CatalogView, { stack, uid }: Pick<GitStackRecord, 'stack' | 'uid'>): PushState {
  const state = view.get(pushRecords.key(stack));
  return state?.uid === uid ? state : { stack, uid };
}

export const pushStateWrite = (value: PushState): Write => ({ key: pushRecords.key(value.stack), value });
