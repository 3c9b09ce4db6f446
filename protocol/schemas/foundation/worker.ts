import Type from 'typebox';
import { limits } from '../../limits.ts';
import { priorities } from '../../workloads/priority.ts';
import { ResolvedImageName } from '../images/image.ts';
import { containerNetworkFields, networkSpecFields } from '../traffic/network.ts';
import { RoleName } from '../workloads/role.ts';
import { AppName, Bytes, ContainerIdSchema, HostIdSchema, Name, Timestamp } from './common.ts';

/** Marks a host as a worker. It is set from the join token, and never changes. */
export const WorkerRole = Type.Object(
  {
    team: Type.Optional(Type.String({ ...Name, description: 'The team that owns the host. Only its apps run there.' })),
  },
  { description: 'Present for a worker, which has neither the catalog nor the mesh key.' },
);
export type WorkerRole = Type.Static<typeof WorkerRole>;

/** Records that a steward has awarded a replica to a worker. Members believe a worker only about replicas that have one. */
export const WorkerAssignment = Type.Object({
  hostId: HostIdSchema,
  containerId: ContainerIdSchema,
  stack: Name,
  app: AppName,
  appUid: Type.String({ maxLength: 64 }),
  cluster: Name,
  version: Type.Integer({ minimum: 1 }),
  specHash: Type.String({ maxLength: 64 }),
  replica: Type.Integer({ minimum: 0 }),
  operationId: Type.String({ maxLength: 64 }),
  name: Type.String({ maxLength: 200 }),
  image: Type.String({ maxLength: 512 }),
  resolvedImage: Type.Optional(ResolvedImageName),
  allowWorkers: Type.Optional(Type.Boolean()),
  memoryReservationBytes: Bytes,
  cpuMilli: Type.Integer({ minimum: 0 }),
  /** These three are as in `ContainerState`. */
  memoryLimitBytes: Type.Optional(Bytes),
  cpuLimitMilli: Type.Optional(Type.Integer({ minimum: 0 })),
  priority: Type.Optional(Type.Enum(priorities)),
  /** What its spec says about networks, names and roles. Without it, the container is on no network. */
  network: Type.Optional(
    Type.Object({
      ...networkSpecFields,
      hostname: containerNetworkFields.hostname,
      roles: Type.Optional(Type.Array(RoleName, { maxItems: limits.roles })),
    }),
  ),
  awardedAt: Timestamp,
  /** Present once the worker was told to remove the container: when the assignment ends, even if the worker keeps reporting it. */
  endsAt: Type.Optional(Timestamp),
});
export type WorkerAssignment = Type.Static<typeof WorkerAssignment>;

/** Records that a worker has run an app, so that its logs and metrics of that app are still read. */
export const PastAssignment = Type.Pick(WorkerAssignment, ['hostId', 'stack', 'app', 'appUid']);
export type PastAssignment = Type.Static<typeof PastAssignment>;
