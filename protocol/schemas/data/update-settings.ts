import Type from 'typebox';
import { limits } from '../../limits.ts';
import { AppName, Name } from '../foundation/common.ts';
import { TimeZone } from '../workloads/schedule.ts';
import { forkNameList } from './fork-origin.ts';

const HOUR_MS = 3_600_000;
const closed = { additionalProperties: false } as const;

/** The shortest and the longest time between two lookups of a tag. */
export const UPDATE_INTERVAL_MS = { minimum: HOUR_MS, maximum: 90 * 24 * HOUR_MS } as const;
export const MIN_AGE_MS = { minimum: 0, maximum: 90 * 24 * HOUR_MS } as const;
export const HEALTHY_FOR_MS = { minimum: 5_000, maximum: HOUR_MS } as const;

/** A command that must exit with 0 in the trial's container of an app. */
export const UpdateCheck = Type.Object(
  {
    app: AppName,
    command: Type.Array(Type.String({ maxLength: 4_096 }), { minItems: 1, maxItems: limits.commandArgs }),
  },
  closed,
);
export type UpdateCheck = Type.Static<typeof UpdateCheck>;

/** The settings of image updates that both a Compose file and a user can give. */
export const updateSettingFields = {
  intervalMs: Type.Integer({ ...UPDATE_INTERVAL_MS, description: 'How often the tags are looked up. Default: daily.' }),
  minAgeMs: Type.Integer({
    ...MIN_AGE_MS,
    description: 'How long a digest must have been under its tag, since Shoal first saw it. Default: 3 days.',
  }),
  window: Type.String({
    minLength: 1,
    maxLength: 64,
    description: 'When an update may start, such as `02:00-05:00` or `sat,sun 22:00-04:00`. Default: `always`.',
  }),
  timeZone: TimeZone,
  healthyForMs: Type.Integer({
    ...HEALTHY_FOR_MS,
    description: 'How long the apps must stay healthy in the trial. Default: 1 minute.',
  }),
  checks: Type.Array(UpdateCheck, { maxItems: 16, description: 'Commands that must pass in the trial.' }),
  secrets: forkNameList('The secrets that the trial gets, instead of random values.'),
  allowMissing: Type.Boolean({
    description: 'The trial replaces NFS volumes, plugin volumes and host paths with empty volumes.',
  }),
};

/** What the Compose files of a stack say about its image updates. */
export const DeclaredUpdates = Type.Object(
  {
    ...Type.Partial(Type.Object(updateSettingFields)).properties,
    /** The containers whose `pull_policy` opts in. */
    containers: Type.Optional(
      Type.Array(Type.Object({ app: AppName, container: Name }, closed), { maxItems: limits.stackApps }),
    ),
  },
  closed,
);
export type DeclaredUpdates = Type.Static<typeof DeclaredUpdates>;
