import Type from 'typebox';
import { limits } from '../../limits.ts';
import { AppName, ContainerIdSchema, HostIdSchema, Name, Timestamp } from '../foundation/common.ts';

/** One sample of the resource usage of a host or container. Rates are averages since the previous sample. */
export const UsagePoint = Type.Object(
  {
    at: Timestamp,
    /** Thousandths of a core. */
    cpuMilli: Type.Number({ minimum: 0 }),
    /** The memory in use, excluding the kernel's page cache. */
    memoryBytes: Type.Number({ minimum: 0 }),
    receivedBytesPerS: Type.Number({ minimum: 0 }),
    sentBytesPerS: Type.Number({ minimum: 0 }),
    readBytesPerS: Type.Number({ minimum: 0 }),
    writtenBytesPerS: Type.Number({ minimum: 0 }),
  },
  { $id: 'UsagePoint' },
);
export type UsagePoint = Type.Static<typeof UsagePoint>;

/** How far back the history of a host, an app or a route goes. */
export const historySpanMs = 30 * 24 * 3_600_000;
/** How far back the history of a container goes. */
export const containerSpanMs = 24 * 3_600_000;

const column = Type.Array(Type.Number({ minimum: 0 }), { maxItems: limits.usagePoints });

/** The mean usage in each step, as columns of equal length, oldest first. A step without samples has no point. */
export const UsageHistory = Type.Object(
  {
    /** The time between samples. */
    stepMs: Type.Integer({ minimum: 1 }),
    /** Milliseconds since the Unix epoch, by the host's clock. */
    atMs: column,
    cpuMilli: column,
    memoryBytes: column,
    receivedBytesPerS: column,
    sentBytesPerS: column,
    readBytesPerS: column,
    writtenBytesPerS: column,
    /** The highest sample in each step. For an app, it is the sum of each host's highest sample. */
    memoryPeakBytes: Type.Optional(column),
    availableFromMs: Type.Optional(
      Type.Number({
        description: 'Present if the requested range starts earlier than what is available at this step.',
      }),
    ),
  },
  { $id: 'UsageHistory' },
);
export type UsageHistory = Type.Static<typeof UsageHistory>;

/** The total usage of an app's current and earlier containers. `missing` names the hosts that did not respond. */
export const AppUsageHistory = Type.Object(
  { history: UsageHistory, missing: Type.Array(Name) },
  { $id: 'AppUsageHistory' },
);
export type AppUsageHistory = Type.Static<typeof AppUsageHistory>;

/** The latest usage of a host. */
export const HostUsage = Type.Object(
  { ...UsagePoint.properties, hostId: HostIdSchema, hostName: Name },
  { $id: 'HostUsage' },
);
export type HostUsage = Type.Static<typeof HostUsage>;

/** The latest usage of a container. */
export const ContainerUsage = Type.Object(
  {
    ...UsagePoint.properties,
    containerId: ContainerIdSchema,
    container: Type.String(),
    stack: Name,
    app: AppName,
    hostId: HostIdSchema,
    hostName: Name,
    /** 0 if the container has no limit. */
    memoryLimitBytes: Type.Number({ minimum: 0 }),
  },
  { $id: 'ContainerUsage' },
);
export type ContainerUsage = Type.Static<typeof ContainerUsage>;

/** The response of `GET /v1/usage`: the latest usage of all hosts and containers, and the hosts that did not respond. */
export const Usage = Type.Object(
  {
    hosts: Type.Array(HostUsage),
    containers: Type.Array(ContainerUsage),
    missing: Type.Array(Type.Object({ hostId: HostIdSchema, hostName: Name, code: Type.String() })),
  },
  { $id: 'Usage' },
);
export type Usage = Type.Static<typeof Usage>;

const time = (description: string) => Type.Optional(Type.String({ maxLength: 40, description }));

/** The query parameters of a history. Steps of 5 s are kept for 10 minutes, and steps of 30 s for 2 hours. */
export const usageQuery = {
  since: time('The start: a timestamp, or a duration ago such as 10m, 2h or 7d. Default: an hour before the end.'),
  until: time('The end: a timestamp, or a duration ago. Default: now.'),
  step: Type.Optional(Type.Enum(['5s', '30s', '5m', '1h'])),
};
