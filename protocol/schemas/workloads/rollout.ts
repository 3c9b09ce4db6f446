import Type from 'typebox';
import { limits } from '../../limits.ts';
import { OperationIdSchema, Problem, Timestamp } from '../foundation/common.ts';
import { CodedMessage, codedDetail } from '../foundation/message.ts';

const closed = { additionalProperties: false } as const;
const replicas = (minimum: number, description: string) =>
  Type.Integer({ minimum, maximum: limits.replicas, description });
const ms = (maximum: number, description: string) =>
  Type.Integer({ minimum: 0, maximum, description: `${description} In milliseconds.` });

const DAY_MS = 86_400_000;

/** `rolling` replaces replicas in batches. `blue-green` starts all new containers beside the old ones, then removes the old ones. */
const Strategy = Type.Union([Type.Literal('rolling'), Type.Literal('blue-green')]);
/** `rollback` restores the previous version. `pause` leaves everything as it is until a user resumes or aborts the rollout. */
const OnFailure = Type.Union([Type.Literal('rollback'), Type.Literal('pause')]);

/** Controls how an app's containers are replaced, during both rollouts and drains. Omitted fields use their defaults. */
export const RolloutPolicy = Type.Object(
  {
    strategy: Type.Optional(Strategy),
    batch: Type.Optional(replicas(1, 'Replicas replaced at a time. Default: a quarter of all replicas.')),
    maxUnavailable: Type.Optional(
      replicas(0, 'Replicas that may be unavailable at a time. Default: 0, or 1 if old containers must stop first.'),
    ),
    maxSurge: Type.Optional(replicas(0, 'Extra replicas that may run at a time. Default: the batch size.')),
    minHealthyMs: Type.Optional(
      ms(DAY_MS, 'How long a new replica must stay ready to count as updated. Default: 2 s.'),
    ),
    healthyDeadlineMs: Type.Optional(
      ms(DAY_MS, 'The time within which a new container must become healthy. Default: 5 minutes.'),
    ),
    progressDeadlineMs: Type.Optional(
      ms(
        7 * DAY_MS,
        'The time within which the next replica must become ready. Default: 10 minutes, or twice `healthyDeadlineMs` if that is longer.',
      ),
    ),
    onFailure: Type.Optional(OnFailure),
  },
  { ...closed, $id: 'RolloutPolicy' },
);
export type RolloutPolicy = Type.Static<typeof RolloutPolicy>;

/** The replicas that get the new version first. The rollout then waits for `continue`. */
export const Canary = Type.Object(
  {
    count: Type.Optional(replicas(1, 'The number of canary replicas.')),
    replicas: Type.Optional(
      Type.Array(Type.Integer({ minimum: 0, maximum: 1_000_000 }), { minItems: 1, maxItems: limits.replicas }),
    ),
  },
  closed,
);
export type Canary = Type.Static<typeof Canary>;

const matchOf = (namePattern: string, description: string) =>
  Type.Object(
    {
      name: Type.String({ pattern: namePattern }),
      value: Type.Optional(Type.String({ pattern: '^[\\x20-\\x7e]{1,256}$', description: 'Default: any value.' })),
    },
    { ...closed, description },
  );

/** The traffic that the new version gets while a rollout waits for `continue`. Headers and cookies apply only to HTTP routes. */
export const CanaryTraffic = Type.Object(
  {
    weight: Type.Optional(
      Type.Integer({
        minimum: 0,
        maximum: 100,
        description:
          "A percentage. Default: the canaries' share of the replicas, or 0 with a header, a cookie or blue-green.",
      }),
    ),
    header: Type.Optional(matchOf('^[A-Za-z0-9-]{1,64}$', 'Requests with this header go to the new version.')),
    cookie: Type.Optional(matchOf('^[A-Za-z0-9_.-]{1,64}$', 'Requests with this cookie go to the new version.')),
  },
  closed,
);
export type CanaryTraffic = Type.Static<typeof CanaryTraffic>;

/** The deployment before a rollout. Replicas that have not been updated yet are healed with this version, and a revert restores it. */
export const RolloutOrigin = Type.Object({
  version: Type.Integer({ minimum: 1 }),
  replicas: replicas(0, 'The replica count before the rollout.'),
});
export type RolloutOrigin = Type.Static<typeof RolloutOrigin>;

/**
 * The state of a rollout in progress. It is stored in the deployment and contains everything that a new steward needs to
 * continue.
 *
 * Replicas are ordered: those in `first`, then those that already run the new version, then the rest by number. The first `open`
 * replicas in that order should run the new version, and the others keep their current version.
 */
export const Rollout = Type.Object(
  {
    from: RolloutOrigin,
    strategy: Strategy,
    batch: replicas(1, 'Replicas replaced at a time.'),
    maxUnavailable: Type.Optional(replicas(0, 'The requested value. If absent: 0, or 1 if old containers stop first.')),
    minHealthyMs: ms(DAY_MS, 'How long a new replica must stay ready to count as updated.'),
    healthyDeadlineMs: ms(DAY_MS, 'The time within which a batch must become ready.'),
    progressDeadlineMs: ms(7 * DAY_MS, 'The time within which the next replica must become ready.'),
    onFailure: OnFailure,
    first: Type.Array(Type.Integer({ minimum: 0 }), { maxItems: limits.replicas }),
    open: replicas(0, 'The number of replicas that should run the new version so far.'),
    /** When `open` last increased. */
    openedAt: Timestamp,
    /** The highest number of new-version replicas that have been ready for `minHealthyMs`. */
    proven: replicas(0, 'Updated replicas that have been ready for `minHealthyMs`.'),
    /** The rollout waits for `continue` when this many replicas are open (canary), or before it removes the old containers (blue-green). */
    holdAt: Type.Optional(replicas(1, 'The number of updated replicas at which the rollout waits for `continue`.')),
    /** Present only together with `holdAt`. */
    traffic: Type.Optional(CanaryTraffic),
    /** When a blue-green rollout moved all traffic to the new version. */
    switchedAt: Type.Optional(Timestamp),
    /** Versions that were abandoned as canaries or in a blue-green rollout. Their remaining containers get no traffic. */
    abandoned: Type.Optional(Type.Array(Type.Integer({ minimum: 1 }), { maxItems: limits.reachedVersions })),
    paused: Type.Optional(
      Type.Object({
        by: Type.Union([Type.Literal('operator'), Type.Literal('failure')]),
        detail: Type.String({ maxLength: 4_096 }),
        codedDetail,
        at: Timestamp,
      }),
    ),
    /** The reason why old containers must stop before their replacements start. If absent, replacements start first. */
    stopFirst: Type.Optional(Type.String({ maxLength: 1_024 })),
    /** The coded form of `stopFirst`. */
    codedStopFirst: Type.Optional(CodedMessage),
    /** The problem that made the rollout revert to the previous version. The operation ends with this problem. */
    reverting: Type.Optional(Problem),
  },
  { $id: 'Rollout' },
);
export type Rollout = Type.Static<typeof Rollout>;

/** The time after an upgrade in which a crash rolls the version back. It stays in the deployment after it has ended. */
export const Probation = Type.Object({
  version: Type.Integer({ minimum: 1 }),
  /** The version to roll back to. Absent if the app's stack is rolled back instead. */
  previous: Type.Optional(Type.Integer({ minimum: 1 })),
  /** The operation of the stack's deploy that gave the app this version. */
  stackOperationId: Type.Optional(OperationIdSchema),
  until: Timestamp,
  /** Crashes during the rollout, as container id and time. The rollout has already taken them into account. */
  earlierCrashes: Type.Array(Type.String({ maxLength: 128 }), { maxItems: 2 * limits.replicas }),
});
export type Probation = Type.Static<typeof Probation>;

/** The phase of a rollout that is shown to users. */
export const RolloutPhase = Type.Union([
  Type.Literal('rolling'),
  /** Waits for `continue`. */
  Type.Literal('holding'),
  Type.Literal('paused'),
  Type.Literal('reverting'),
]);
export type RolloutPhase = Type.Static<typeof RolloutPhase>;

/** A rollout as shown in an operation. */
export const RolloutView = Type.Object(
  { ...Rollout.properties, phase: RolloutPhase, to: Type.Integer({ minimum: 1 }) },
  { $id: 'RolloutView' },
);
export type RolloutView = Type.Static<typeof RolloutView>;
