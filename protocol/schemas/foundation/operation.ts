import Type from 'typebox';
import { limits } from '../../limits.ts';
import { AwaitedPorts, RoutedPorts } from '../traffic/route-health.ts';
import { Canary, CanaryTraffic, RolloutPolicy, RolloutView } from '../workloads/rollout.ts';
import { RunId } from '../workloads/run.ts';
import {
  AppName,
  ApprovedNeeds,
  Bytes,
  ContainerIdSchema,
  HostIdSchema,
  Name,
  OperationIdSchema,
  Problem,
  Timestamp,
} from './common.ts';
import { Role } from './credential.ts';
import { DeployRef } from './deploy-ref.ts';
import { CodedMessage, codedDetail, detailOf } from './message.ts';
import type { SequentialKind } from './operation-step.ts';
import {
  ChildOperation,
  OperationFacts,
  OperationSubject,
  progressFields,
  Step,
  StepRecord,
  sequentialKinds,
} from './operation-step.ts';

/** The rule that made a host refuse replicas, or made the auctioneer exclude the host. */
export const RefusalRule = Type.Union([
  Type.Literal('not-alive'),
  Type.Literal('cordoned'),
  Type.Literal('draining'),
  Type.Literal('volume'),
  Type.Literal('affinity'),
  Type.Literal('anti-affinity'),
  Type.Literal('not-in-cluster'),
  Type.Literal('constraint'),
  Type.Literal('platform'),
  Type.Literal('gpus'),
  Type.Literal('low-disk'),
  Type.Literal('failed-before'),
  Type.Literal('engine-unreachable'),
  Type.Literal('network-unavailable'),
  Type.Literal('insufficient-memory'),
  Type.Literal('insufficient-cpu'),
  Type.Literal('port-taken'),
  Type.Literal('max-per-host'),
  Type.Literal('too-many-containers'),
  Type.Literal('no-answer'),
  Type.Literal('lower-score'),
  Type.Literal('quota'),
]);
export type RefusalRule = Type.Static<typeof RefusalRule>;

/** The most peers that an operation lists. It waits for the others too. */
export const AWAITED_PEERS_MAX = 32;

/** The longest `detail` of a refusal. */
export const REFUSAL_DETAIL_MAX = 1_024;

/** Explains why a host took no replicas, or no more: the rule, a text for users, and the numbers in that text. */
export const Refusal = Type.Object(
  {
    hostId: HostIdSchema,
    hostName: Type.String({ maxLength: 63 }),
    rule: RefusalRule,
    detail: Type.String({ maxLength: REFUSAL_DETAIL_MAX }),
    codedDetail,
    numbers: Type.Record(Type.String({ maxLength: 64 }), Type.Number(), { maxProperties: 16 }),
    /** True if a retry may succeed soon, because other auctions hold the missing capacity or the host did not respond. */
    transient: Type.Boolean(),
  },
  { $id: 'Refusal' },
);
export type Refusal = Type.Static<typeof Refusal>;

/** An eligible host that cannot take its replica of a global app for now. It keeps the container that it has, if any. */
export const SkippedHost = Type.Object({
  hostId: HostIdSchema,
  hostName: Refusal.properties.hostName,
  /** The version that it cannot take. */
  version: Type.Integer({ minimum: 1 }),
  rule: RefusalRule,
  /** Present for the first 16 hosts. */
  detail: Type.Optional(Refusal.properties.detail),
  codedDetail,
});
export type SkippedHost = Type.Static<typeof SkippedHost>;

/** A host's offer in an auction. */
export const OfferView = Type.Object(
  {
    hostId: HostIdSchema,
    hostName: Type.String({ maxLength: 63 }),
    zone: Type.String({ maxLength: 128 }),
    /** The number of replicas that the host can take. */
    slots: Type.Integer({ minimum: 0 }),
    /** The number of the app's replicas already on the host. */
    appReplicas: Type.Integer({ minimum: 0 }),
    memoryFreeBytes: Bytes,
    memoryAllocatableBytes: Bytes,
    imagePresent: Type.Boolean(),
    containers: Type.Integer({ minimum: 0 }),
    /** The host's containers that match a preferred affinity (`companions`) or a preferred anti-affinity (`rivals`). */
    companions: Type.Optional(Type.Integer({ minimum: 0 })),
    rivals: Type.Optional(Type.Integer({ minimum: 0 })),
    /** Failures of this app on this host in the last five minutes. */
    recentFailures: Type.Integer({ minimum: 0 }),
    /** The number of replicas awarded to the host. */
    awarded: Type.Integer({ minimum: 0 }),
  },
  { $id: 'OfferView' },
);
export type OfferView = Type.Static<typeof OfferView>;

/** The record of one auction round: the offers, the refusals and the awards. */
export const Decision = Type.Object(
  {
    at: Timestamp,
    version: Type.Optional(Type.Integer({ minimum: 1, description: 'The app version that was being placed.' })),
    auctioneer: HostIdSchema,
    wanted: Type.Integer({ minimum: 0 }),
    offers: Type.Array(OfferView, { maxItems: limits.members }),
    refusals: Type.Array(Refusal, { maxItems: limits.members }),
    placed: Type.Array(
      Type.Object({ replica: Type.Integer({ minimum: 0 }), containerId: ContainerIdSchema, hostId: HostIdSchema }),
      { maxItems: limits.replicas },
    ),
    notes: Type.Optional(
      Type.Array(detailOf(REFUSAL_DETAIL_MAX), {
        maxItems: limits.affinities,
        description:
          'What a preemption displaces, and for each `near` rule, the zones that it prefers or why it was ignored.',
      }),
    ),
  },
  { $id: 'Decision' },
);
export type Decision = Type.Static<typeof Decision>;

/** An auction of an operation, or of one of its children. */
export const OperationDecision = Type.Object(
  { operationId: OperationIdSchema, stack: Name, app: AppName, ...Decision.properties },
  { $id: 'OperationDecision' },
);
export type OperationDecision = Type.Static<typeof OperationDecision>;

const AppOperationKind = Type.Union([
  Type.Literal('deploy'),
  Type.Literal('upgrade'),
  Type.Literal('restart'),
  Type.Literal('rollback'),
  Type.Literal('scale'),
  Type.Literal('delete-app'),
  Type.Literal('undeploy'),
]);
const MoveOperationKind = Type.Union([Type.Literal('drain'), Type.Literal('rebalance')]);
export const OperationState = Type.Union([
  Type.Literal('running'),
  Type.Literal('succeeded'),
  Type.Literal('failed'),
  Type.Literal('cancelled', { description: 'A user has cancelled it.' }),
  Type.Literal('superseded', { description: 'A later request has replaced it.' }),
]);
export type OperationState = Type.Static<typeof OperationState>;

/** The fields that all operations share. */
const common = {
  id: OperationIdSchema,
  state: OperationState,
  createdAt: Timestamp,
  finishedAt: Type.Optional(Timestamp),
  /** When it last made progress, if its kind records that. The revision of a running operation keeps the time of its creation. */
  updatedAt: Type.Optional(Timestamp),
  actor: Type.String({ maxLength: 128 }),
  acceptedBy: HostIdSchema,
  cancelRequested: Type.Optional(Type.Boolean()),
  /** True if Shoal, and no user, has requested the cancellation. The operation then ends as `superseded`. */
  isWithdrawn: Type.Optional(Type.Boolean()),
  /** True from its point of no return. It then cannot be cancelled. */
  isCommitted: Type.Optional(Type.Boolean()),
  /** What no other operation may use while this one runs, such as `volume data`. That of another stack starts with `STACK/`. */
  locks: Type.Optional(Type.Array(Type.String({ maxLength: 256 }), { maxItems: 1_024 })),
  problem: Type.Optional(Problem),
};

const sequential = {
  ...common,
  kind: Type.Enum(sequentialKinds),
  title: detailOf(512),
  stack: Type.Optional(Name),
  /** The image namespace that it belongs to, instead of a stack. */
  namespace: Type.Optional(Type.String({ maxLength: 256 })),
  subject: OperationSubject,
  /** The host that does the work. The members that can reach it go on, even without a majority. */
  hostId: Type.Optional(HostIdSchema),
  /** The role of `actor`, on whose behalf it sends commands. */
  actorRole: Role,
  /** The apps besides its subject that it restarts. It starts only if their teams have the rights for that. */
  restartedApps: Type.Optional(Type.Array(Type.Object({ stack: Name, name: AppName }))),
  /** What an app ran when the operation began. The operation may start that app again with the same needs, even after a revocation. */
  keptVersion: Type.Optional(Type.Object({ app: AppName, cluster: Name, number: Type.Integer({ minimum: 1 }) })),
  /** The needs that `actor` has approved with the request. Its commands may give them to a stack. */
  approvedNeeds: Type.Optional(ApprovedNeeds),
  /** Its kind defines the fields. The API leaves out the encrypted ones. */
  input: Type.Unsafe<object>(Type.Object({}, { additionalProperties: true })),
  /** Present while it starts no further step, until a user resumes it. */
  paused: Type.Optional(detailOf(2_048)),
};

/** An operation that is one function of named steps. Its `problem` is set as soon as it begins to undo them. */
export const SequentialRecord = Type.Object({
  ...sequential,
  steps: Type.Array(StepRecord),
  facts: Type.Optional(OperationFacts),
  /** What its user should know. A failure appends them to the problem. */
  notes: Type.Optional(Type.Array(detailOf(1_024), { maxItems: 32 })),
});
export type SequentialRecord = Type.Static<typeof SequentialRecord>;

/** An operation on an app, as stored in the catalog. It does not include the progress of containers, which hosts report themselves. */
export const AppOperationRecord = Type.Object({
  ...common,
  kind: AppOperationKind,
  stack: Name,
  app: AppName,
  appUid: Type.String({ maxLength: 64 }),
  cluster: Type.Optional(Name),
  version: Type.Optional(Type.Integer({ minimum: 1 })),
  replicas: Type.Optional(Type.Integer({ minimum: 0 })),
  /** Jobs only: the run that the deploy started, or the earlier run of the same version that made another one unnecessary. */
  runId: Type.Optional(RunId),
  /** Present for a global app only: the first 16 hosts that the operation goes on without. */
  skipped: Type.Optional(Type.Array(SkippedHost, { maxItems: 16 })),
  /** The deployment before this operation, which is restored if the operation fails. Absent if there was none. */
  previous: Type.Optional(
    Type.Object({ version: Type.Integer({ minimum: 1 }), replicas: Type.Integer({ minimum: 0 }) }),
  ),
  /** Whether this operation created the app or the version. If it fails, they are deleted again. */
  created: Type.Optional(Type.Object({ app: Type.Boolean(), version: Type.Boolean() })),
  /** The number of containers that it removes, relative to the desired state when it was accepted. Absent means 0. */
  toRemove: Type.Optional(Type.Integer({ minimum: 0 })),
  awaitedPorts: Type.Optional(AwaitedPorts),
  routedPorts: Type.Optional(RoutedPorts),
  /** The deploy of a stack that it is part of. */
  stackOperationId: Type.Optional(OperationIdSchema),
  /** The host that the stack's plan chose, because of the app's peers or ties. It is asked first. */
  plannedHostId: Type.Optional(HostIdSchema),
  /** How the request wanted it rolled out. A retry must not skip the canaries. */
  rolloutOptions: Type.Optional(
    Type.Partial(Type.Object({ rollout: RolloutPolicy, canary: Canary, traffic: CanaryTraffic, hold: Type.Boolean() })),
  ),
  /** Present if replicas have had to wait for a machine pool. */
  awaitedMachines: Type.Optional(detailOf(1_024)),
  /** The operations of the app's peers that it waits for, until it has its turn. */
  awaitedPeers: Type.Optional(
    Type.Array(Type.Object({ app: AppName, operationId: OperationIdSchema }), { maxItems: AWAITED_PEERS_MAX }),
  ),
  /** Present once it may replace a container that is up. The app's peers then wait for it. */
  hasTurn: Type.Optional(Type.Literal(true)),
  /** The latest auction rounds, newest last. */
  decisions: Type.Array(Decision, { maxItems: 16 }),
  /** The containers that failed, newest last. */
  failures: Type.Array(
    Type.Object({
      containerId: ContainerIdSchema,
      replica: Type.Integer({ minimum: 0 }),
      hostId: HostIdSchema,
      version: Type.Optional(Type.Integer({ minimum: 1 })),
      code: Type.String({ maxLength: 64 }),
      detail: Type.String({ maxLength: 4_096 }),
      codedDetail,
    }),
    { maxItems: 32 },
  ),
});
export type AppOperationRecord = Type.Static<typeof AppOperationRecord>;

/** A container that must move to another host. */
export const Move = Type.Object(
  {
    containerId: ContainerIdSchema,
    stack: Name,
    app: AppName,
    cluster: Name,
    replica: Type.Integer({ minimum: 0 }),
    /** The host that it is moving from. */
    hostId: HostIdSchema,
    /** The reason for the move, for users. */
    why: Type.Optional(Type.String({ maxLength: 256 })),
    /** Present in a rebalance plan only. An operation does not store it, so that its record stays within the size limit. */
    codedWhy: Type.Optional(CodedMessage),
  },
  { additionalProperties: false, $id: 'Move' },
);
export type Move = Type.Static<typeof Move>;

/** A container that had not moved when its operation ended. */
const UnmovedContainer = Type.Object({
  containerId: ContainerIdSchema,
  /** `lost`: it was stopped before a replacement was ready. `stayed`: it is still on its host. */
  outcome: Type.Union([Type.Literal('lost'), Type.Literal('stayed')]),
  detail: Type.String({ maxLength: 1_024 }),
  codedDetail,
});

/**
 * An operation that moves containers: all containers of one host (`drain`), or enough to balance the hosts (`rebalance`). The
 * steward of each app moves its containers. The record does not include progress.
 */
export const MoveOperationRecord = Type.Object({
  ...common,
  kind: MoveOperationKind,
  /** The host being drained. */
  hostId: Type.Optional(HostIdSchema),
  /** The host's name when the drain was requested. It is stored because the host may leave the mesh afterwards. */
  hostName: Type.Optional(Name),
  /** `drain` only: containers that have not moved by this time are stopped. */
  deadlineAt: Type.Optional(Timestamp),
  /** `drain` only: the host's volumes move too. Each move is a volume operation with this `drainId`. */
  moveVolumes: Type.Optional(Type.Boolean()),
  /** The containers to move, as of the request. If there are more than `limits.moves`, only the first ones are listed. */
  moves: Type.Array(Move, { maxItems: limits.moves }),
  /** Empty until the operation ends. */
  unmoved: Type.Array(UnmovedContainer, { maxItems: limits.moves }),
});
export type MoveOperationRecord = Type.Static<typeof MoveOperationRecord>;

export const OperationRecord = Type.Union([AppOperationRecord, MoveOperationRecord, SequentialRecord]);
export type OperationRecord = Type.Static<typeof OperationRecord>;

type MoveKind = Type.Static<typeof MoveOperationKind>;
const moveKinds: ReadonlySet<string> = new Set<MoveKind>(['drain', 'rebalance']);

/** Checks whether an operation moves containers between hosts. */
export const isMoveOperation = <T extends Pick<OperationRecord, 'kind'>>(
  operation: T,
): operation is Extract<T, { kind: MoveKind }> => moveKinds.has(operation.kind);

/** Checks whether an operation is a function of named steps, and not the work of a controller. */
export const isSequential = <T extends Pick<OperationRecord, 'kind'>>(
  operation: T,
): operation is Extract<T, { kind: SequentialKind }> => sequentialKinds.some((kind) => kind === operation.kind);

/** Checks whether an operation changes one app. */
export const isAppOperation = <T extends Pick<OperationRecord, 'kind'>>(
  operation: T,
): operation is Exclude<T, { kind: MoveKind | SequentialKind }> =>
  !isMoveOperation(operation) && !isSequential(operation);

/** The fields that the API adds to every operation record. */
const apiFields = {
  warnings: Type.Optional(
    Type.Array(detailOf(1_024), {
      description: 'What its user should know, although it is no failure.',
    }),
  ),
  steward: Type.Optional(HostIdSchema),
  done: Type.Integer({ minimum: 0, description: 'The number of completed steps.' }),
  total: Type.Integer({ minimum: 0 }),
  canCancel: Type.Optional(Type.Boolean({ description: 'Whether it can be cancelled now, with the permission to.' })),
  canRetry: Type.Optional(Type.Boolean({ description: 'Whether it can be tried again, as a new operation.' })),
  children: Type.Optional(
    Type.Array(ChildOperation, {
      description: 'The running operations that its steps name, and theirs. Lists of operations leave them out.',
    }),
  ),
};

/** An operation on an app, as returned by the API. It adds live steps, built from the hosts' reports, to the record. */
export const AppOperation = Type.Object(
  {
    ...AppOperationRecord.properties,
    ...apiFields,
    ...progressFields,
    /** Present during a rollout. */
    rollout: Type.Optional(RolloutView),
    deploy: Type.Optional(DeployRef),
  },
  { $id: 'AppOperation' },
);
export type AppOperation = Type.Static<typeof AppOperation>;

export const MoveOperation = Type.Object(
  { ...MoveOperationRecord.properties, ...apiFields, ...progressFields },
  { $id: 'MoveOperation' },
);
export type MoveOperation = Type.Static<typeof MoveOperation>;

export const SequentialOperation = Type.Object(
  {
    ...sequential,
    ...apiFields,
    ...progressFields,
    releaseCommands: Type.Optional(
      Type.Array(
        Type.Object({
          app: AppName,
          state: Step.properties.state,
          operationIds: Type.Array(OperationIdSchema, { description: 'Its child operations, oldest first.' }),
        }),
        { description: 'The release commands of a stack deploy, if it has any.' },
      ),
    ),
  },
  { $id: 'SequentialOperation' },
);
export type SequentialOperation = Type.Static<typeof SequentialOperation>;

export const Operation = Type.Union([AppOperation, MoveOperation, SequentialOperation], {
  $id: 'Operation',
});
export type Operation = Type.Static<typeof Operation>;

/** The kind of any operation. */
export const OperationKindName = Type.Unsafe<Operation['kind']>(
  Type.Union(Operation.anyOf.map(({ properties }) => properties.kind)),
);
