import Type from 'typebox';
import { ContainerIdSchema, Name, Timestamp } from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';

const replica = {
  cluster: Name,
  replica: Type.Integer({ minimum: 0 }),
  /** Absent while the replica has no container. */
  containerId: Type.Optional(ContainerIdSchema),
};

const why = { detail: Type.String(), codedDetail };

export const ReplicaState = Type.Union(
  [
    Type.Object({ ...replica, is: Type.Enum(['running', 'starting', 'stopped']) }),
    Type.Object({
      ...replica,
      is: Type.Literal('waiting'),
      for: Type.Enum(['host', 'volume', 'copy', 'image', 'room', 'rollout']),
      /** Absent if the start of the wait is not known. */
      since: Type.Optional(Timestamp),
      ...why,
    }),
    Type.Object({ ...replica, is: Type.Literal('failed'), ...why }),
  ],
  {
    $id: 'ReplicaState',
    description:
      'The state of a replica that an app wants, with or without a container. `stopped`: a user has stopped it. `failed`: Shoal has ' +
      'given up on it. `waiting`: `detail` names what it waits for.',
  },
);
export type ReplicaState = Type.Static<typeof ReplicaState>;
