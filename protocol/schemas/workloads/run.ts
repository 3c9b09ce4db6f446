import Type from 'typebox';
import { limits } from '../../limits.ts';
import { AppName, ContainerIdSchema, HostIdSchema, Name, OperationIdSchema, Timestamp } from '../foundation/common.ts';
import { DeployRef } from '../foundation/deploy-ref.ts';
import { codedDetail } from '../foundation/message.ts';

export const RunId = Type.String({ pattern: '^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$', description: 'Run id.' });

/** The longest `detail` of a run or an attempt. */
export const RUN_DETAIL_MAX = 1_024;
const detail = { detail: Type.Optional(Type.String({ maxLength: RUN_DETAIL_MAX })), codedDetail };

/** `unknown` means that the container or its host was lost before it reported a result. */
export const AttemptOutcome = Type.Union([
  Type.Literal('succeeded'),
  Type.Literal('failed'),
  Type.Literal('timed-out'),
  Type.Literal('cancelled'),
  Type.Literal('unknown'),
]);
export type AttemptOutcome = Type.Static<typeof AttemptOutcome>;

/** One container of a run. It is recorded before the host is asked to start the container, and the container starts at most once. */
export const Attempt = Type.Object(
  {
    containerId: ContainerIdSchema,
    hostId: HostIdSchema,
    hostName: Type.String({ maxLength: 80 }),
    awardedAt: Timestamp,
    /** Absent until the container is known to have started. */
    startedAt: Type.Optional(Timestamp),
    finishedAt: Type.Optional(Timestamp),
    /** Absent while the attempt is in progress. */
    outcome: Type.Optional(AttemptOutcome),
    exitCode: Type.Optional(Type.Integer()),
    /** True if it has failed because it was stopped for a replica with a higher priority. */
    isDisplaced: Type.Optional(Type.Boolean()),
    ...detail,
  },
  { $id: 'Attempt' },
);
export type Attempt = Type.Static<typeof Attempt>;

const RunState = Type.Union(
  [
    Type.Literal('pending'),
    Type.Literal('running'),
    ...AttemptOutcome.anyOf,
    Type.Literal('missed'),
    Type.Literal('skipped'),
  ],
  {
    description:
      'A `pending` run waits for a host or a retry. A finished run has the outcome of its last attempt. `unknown` is corrected if ' +
      'the lost host returns. `missed` and `skipped` are ticks of a schedule that started no container.',
  },
);

/** One execution of a job. The record outlives its containers and their hosts. */
export const Run = Type.Object(
  {
    id: RunId,
    stack: Name,
    app: AppName,
    appUid: Type.String({ maxLength: 64 }),
    cluster: Name,
    version: Type.Integer({ minimum: 1 }),
    /** The `operationId` of the run's containers. A run that a schedule created has no such operation. */
    operationId: OperationIdSchema,
    state: RunState,
    /** Oldest first. */
    attempts: Type.Array(Attempt, { maxItems: limits.attemptsPerRun }),
    /** The exit code of the last attempt, once the run has finished. */
    exitCode: Type.Optional(Type.Integer()),
    /** Why the run is waiting or did not succeed. */
    ...detail,
    cancelRequested: Type.Optional(Type.Boolean()),
    /** The tick of the schedule that created the run. */
    scheduledAt: Type.Optional(Timestamp),
    createdAt: Timestamp,
    createdBy: Type.String({ maxLength: 128 }),
    finishedAt: Type.Optional(Timestamp),
    /** Added when the API returns the run. It is not stored. */
    deploy: Type.Optional(DeployRef),
  },
  { $id: 'Run' },
);
export type Run = Type.Static<typeof Run>;
