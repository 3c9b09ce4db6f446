import Type from 'typebox';
import { limits } from '../../limits.ts';
import { AppName, Name, OperationIdSchema, Timestamp } from '../foundation/common.ts';
import { detailOf } from '../foundation/message.ts';
import { command, NULLABLE_UPDATE, orNull, requestBody } from '../foundation/request.ts';
import { updateSettingFields } from './update-settings.ts';

const appNames = (description: string) => Type.Array(AppName, { minItems: 1, maxItems: limits.stackApps, description });
const DigestText = Type.String({ maxLength: 136 });

const policyFields = {
  isEnabled: Type.Boolean({ description: 'Turns updates on or off. Without it, `pull_policy` in the files decides.' }),
  apps: appNames('With `isEnabled`, update only these apps. Default: all apps and databases.'),
  ...updateSettingFields,
};

/** What users have chosen for the updates of a stack. Each field wins over the Compose files. */
export const UpdatePolicy = Type.Partial(Type.Object(policyFields), { additionalProperties: false });
export type UpdatePolicy = Type.Static<typeof UpdatePolicy>;

export const UpdatePolicyChange = requestBody(
  'UpdatePolicyChange',
  {
    isEnabled: Type.Optional(orNull(policyFields.isEnabled)),
    apps: Type.Optional(orNull(policyFields.apps)),
    intervalMs: Type.Optional(orNull(policyFields.intervalMs)),
    minAgeMs: Type.Optional(orNull(policyFields.minAgeMs)),
    window: Type.Optional(orNull(policyFields.window)),
    timeZone: Type.Optional(orNull(policyFields.timeZone)),
    healthyForMs: Type.Optional(orNull(policyFields.healthyForMs)),
    checks: Type.Optional(orNull(policyFields.checks)),
    secrets: Type.Optional(orNull(policyFields.secrets)),
    allowMissing: Type.Optional(orNull(policyFields.allowMissing)),
    reset: Type.Optional(Type.Boolean({ description: 'Remove all earlier choices first.' })),
  },
  NULLABLE_UPDATE,
);
export type UpdatePolicyChange = Type.Static<typeof UpdatePolicyChange>;

/** The settings that apply: a user's choices, then those of the Compose files, then the defaults. */
export const UpdateSettings = Type.Object(updateSettingFields);
export type UpdateSettings = Type.Static<typeof UpdateSettings>;

export const UpdateRequest = requestBody('UpdateRequest', {
  action: Type.Optional(
    Type.Enum(['update', 'force', 'look-up'], {
      description:
        '`update` (default): deploy the new images after a trial. `force`: deploy them without one. `look-up`: only look up the tags.',
    }),
  ),
  apps: Type.Optional(appNames('Default: the apps that have opted in, or all if none has.')),
  digest: Type.Optional(
    Type.String({
      pattern: '^(sha(256|512):)?[0-9a-f]{8,128}$',
      description: 'Only the image whose new digest starts with this. It is deployed even if it was rolled back.',
    }),
  ),
});
export type UpdateRequest = Type.Static<typeof UpdateRequest>;

/** The input of an update's operation. */
export const UpdateInput = Type.Object({
  ...UpdateRequest.properties,
  /** True if no user has asked for it. It then keeps to the minimum age and the window, and retries no digest. */
  isScheduled: Type.Optional(Type.Boolean()),
  /** The name of the trial's temporary fork. */
  copy: Name,
});
export type UpdateInput = Type.Static<typeof UpdateInput>;

/** What the mesh has seen under the tag of one image. */
export const WatchedImage = Type.Object({
  /** As the specs name it. */
  image: Type.String({ maxLength: 512 }),
  /** Absent until a lookup has worked. */
  latest: Type.Optional(
    Type.Object({
      digest: DigestText,
      /** Identifies its images for the platforms of the hosts. A later index with the same key does not replace it. */
      imageKey: Type.Optional(Type.String({ maxLength: 64 })),
      firstSeenAt: Timestamp,
      /** The apps that have or had a version with this digest. */
      ranIn: Type.Array(AppName),
      /** True if it has failed a trial together with other images. */
      isTriedAlone: Type.Optional(Type.Boolean()),
    }),
  ),
  /** Since when each digest has been replaced before it was old enough. */
  tooYoungSince: Type.Optional(Timestamp),
  /** Why the latest lookups have failed, and how many in a row. */
  failure: Type.Optional(
    Type.Object({ ...detailOf(256).properties, count: Type.Integer(), isProblem: Type.Boolean() }),
  ),
});
export type WatchedImage = Type.Static<typeof WatchedImage>;

/** A digest that no automatic update tries again. */
export const SkippedDigest = Type.Object({
  digest: DigestText,
  at: Timestamp,
  operationId: OperationIdSchema,
  /** Why its trial has failed. Absent if its deploy has, which is a problem of that deploy. */
  reason: Type.Optional(detailOf(2_048)),
});
export type SkippedDigest = Type.Static<typeof SkippedDigest>;

/** How far the updates of a stack have come. */
export const UpdateState = Type.Object({
  stackCreatedAt: Timestamp,
  checkedAt: Type.Optional(Timestamp),
  images: Type.Array(WatchedImage),
  /** Newest first. */
  skipped: Type.Array(SkippedDigest),
  /** When the last update has ended. */
  endedAt: Type.Optional(Timestamp),
  /** Why the last attempts have decided nothing, and how many in a row. */
  blocked: Type.Optional(
    Type.Object({
      ...detailOf(2_048).properties,
      count: Type.Integer(),
      /** False while the cause may end by itself. */
      isProblem: Type.Boolean(),
      retryAt: Timestamp,
    }),
  ),
  /** Identifies a trial that has passed, and whose deploy is still to come. */
  passedTrial: Type.Optional(Type.String({ maxLength: 64 })),
});
export type UpdateState = Type.Static<typeof UpdateState>;

/** The image of one container that comes from an upstream registry. */
export const ImageUpdate = Type.Object({
  app: AppName,
  container: Type.String({ description: '`main`, or the name of a sidecar or an init container.' }),
  image: Type.String(),
  digest: Type.String({ description: 'What the container runs.' }),
  newDigest: Type.Optional(Type.String({ description: 'What the tag names, if that differs.' })),
  firstSeenAt: Type.Optional(Timestamp),
  isFollowed: Type.Boolean({ description: 'Whether it has opted in to automatic updates.' }),
  state: Type.Enum(['unknown', 'current', 'pinned', 'available', 'waiting', 'updating', 'skipped', 'held'], {
    description:
      '`available`: it has not opted in. `waiting`: Shoal will try it. `skipped`: it has failed, or was rolled back. `held`: Shoal cannot update it.',
  }),
  why: Type.Optional(detailOf(4_096)),
});
export type ImageUpdate = Type.Static<typeof ImageUpdate>;

export const StackUpdates = Type.Object(
  {
    stack: Name,
    isEnabled: Type.Boolean({ description: 'Whether a user or the Compose files have opted in.' }),
    settings: UpdateSettings,
    chosen: UpdatePolicy,
    checkedAt: Type.Optional(Timestamp),
    nextUpdateAt: Type.Optional(Timestamp),
    operationId: Type.Optional(Type.String({ ...OperationIdSchema, description: 'The update that is running.' })),
    images: Type.Array(ImageUpdate),
    notices: Type.Array(detailOf(1_024), { description: 'What its trials do not prove or prevent.' }),
  },
  { $id: 'StackUpdates' },
);
export type StackUpdates = Type.Static<typeof StackUpdates>;

export const updateCommands = [
  command('updates.set', { stack: Name, ...UpdatePolicyChange.properties }),
  command('updates.start', {
    stack: Name,
    ...UpdateRequest.properties,
    isScheduled: UpdateInput.properties.isScheduled,
  }),
] as const;
