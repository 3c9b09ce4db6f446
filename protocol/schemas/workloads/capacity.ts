import Type from 'typebox';
import { APP_NAME } from '../../foundation/names.ts';
import { limits } from '../../limits.ts';
import { Bytes, CpuMilli, HostIdSchema, memoryLimit, Name } from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';
import { RefusalRule } from '../foundation/operation.ts';

/** The size of one replica, given either as numbers or as an app. */
export const CapacityRequest = Type.Object(
  {
    memoryBytes: Type.Optional(memoryLimit()),
    cpuMilli: Type.Optional(CpuMilli),
    cluster: Type.Optional(Name),
    app: Type.Optional(
      Type.String({
        pattern: `^[a-z0-9][a-z0-9-]{0,62}/${APP_NAME}$`,
        description:
          "STACK/APP. Uses the size and placement rules of the app's latest version instead of `memoryBytes` and `cpuMilli`.",
      }),
    ),
  },
  { additionalProperties: false },
);
export type CapacityRequest = Type.Static<typeof CapacityRequest>;

/** How many more replicas fit on each host, and the rule that limits each host, as seen by the responding member. */
export const CapacityResponse = Type.Object(
  {
    memoryBytes: Bytes,
    cpuMilli: CpuMilli,
    cluster: Name,
    total: Type.Integer({ minimum: 0 }),
    hosts: Type.Array(
      Type.Object({
        hostId: HostIdSchema,
        hostName: Type.String(),
        zone: Type.String(),
        replicas: Type.Integer({ minimum: 0 }),
        rule: RefusalRule,
        detail: Type.String(),
        codedDetail,
        allocatableBytes: Bytes,
        promisedBytes: Bytes,
        heldBytes: Bytes,
      }),
      { maxItems: limits.members },
    ),
  },
  { $id: 'CapacityResponse' },
);
export type CapacityResponse = Type.Static<typeof CapacityResponse>;
