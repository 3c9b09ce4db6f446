import Type from 'typebox';
import { BackupId } from '../data/backups/stored-data.ts';
import { AppName, Timestamp } from '../foundation/common.ts';
import type { OperationRecord } from '../foundation/operation.ts';
import type { SequentialKind } from '../foundation/operation-step.ts';

/** `recreate`: the app is deleted first, because its mode or cluster changes. */
export const AppChangeKind = Type.Union([
  Type.Literal('create'),
  Type.Literal('update'),
  Type.Literal('recreate'),
  Type.Literal('unchanged'),
  Type.Literal('remove'),
]);

/** What an operation on a stack does with one app. */
export const AppChange = Type.Object({
  name: AppName,
  change: AppChangeKind,
  /** True if the operation runs the app's release command. */
  hasReleaseCommand: Type.Optional(Type.Boolean()),
  /** The version that the app gets. */
  version: Type.Optional(Type.Integer({ minimum: 1 })),
  /** True if the app was failing before, so that a crash does not count against the deploy. */
  wasFailing: Type.Optional(Type.Boolean()),
});
export type AppChange = Type.Static<typeof AppChange>;

const names = Type.Array(Type.String());

/** The input of a deploy, a rollback, a fork or a removal of a stack. The commands of a deploy are in its encrypted change set. */
export const StackInput = Type.Object({
  apps: Type.Array(AppChange),
  /** A keyed hash of the request. */
  digest: Type.Optional(Type.String({ maxLength: 64 })),
  /** True if it begins with copying data, as a fork does. */
  copiesData: Type.Optional(Type.Boolean()),
  /** The backup that has that data. */
  backup: Type.Optional(BackupId),
  /** True for the removal of a fork, which deletes everything in it. */
  removesFork: Type.Optional(Type.Boolean()),
  /** A removal also deletes the volumes that were created since this time. */
  volumesSince: Type.Optional(Timestamp),
  /** Present if a removal includes what the stack's source did not create. Such apps are among its `apps`. */
  removesOthers: Type.Optional(Type.Object({ databases: names, secrets: names, volumes: names })),
  /** The routes that an undelete has left out, because another stack has taken their address. */
  takenRoutes: Type.Optional(names),
});
export type StackInput = Type.Static<typeof StackInput>;

/** Checks whether an operation deploys, forks, removes or undeletes a stack. */
export const isStackOperation = <T extends Pick<OperationRecord, 'kind'>>(
  operation: T,
): operation is Extract<T, { kind: SequentialKind }> & { readonly stack: string; readonly input: StackInput } =>
  operation.kind.startsWith('stack-');
