import Type from 'typebox';
import { limits } from '../../limits.ts';
import { HostIdSchema, OperationIdSchema, Timestamp } from '../foundation/common.ts';
import { detailOf } from '../foundation/message.ts';
import { requestBody } from '../foundation/request.ts';
import { TimeZone } from '../workloads/schedule.ts';

const MINUTE_MS = 60_000;
/** The longest list of outages in a plan. A run with this many accepts further ones. */
export const LISTED_OUTAGES = 200;
export const rebootDefaults = { drainTimeoutMs: 30 * MINUTE_MS, bootTimeoutMs: 15 * MINUTE_MS };
/** In the order of cron. */
export const weekdays = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'] as const;

const flag = (description: string) => Type.Optional(Type.Boolean({ description }));
const duration = (description: string) => Type.Integer({ minimum: MINUTE_MS, maximum: 1_440 * MINUTE_MS, description });
const HostName = Type.String({ maxLength: 63 });

const options = {
  upgradePackages: flag("Upgrade each host's packages with apt after it is drained."),
  moveVolumes: flag('Move volumes to other hosts. By default, their replicas wait for their host.'),
  drainTimeoutMs: Type.Optional(
    duration('How long to wait for containers to move and jobs to end. Default: 30 minutes.'),
  ),
  bootTimeoutMs: Type.Optional(
    duration('How long a host may take to return, and then to be healthy. Default: 15 minutes.'),
  ),
};
const onlyIfNeeded = flag('Reboot only the hosts that have /run/reboot-required or a new kernel.');

export const RebootRequest = requestBody('RebootRequest', {
  host: Type.Optional(
    Type.String({ minLength: 1, maxLength: 80, description: 'The id or name of a host. Default: all hosts.' }),
  ),
  ...options,
  onlyIfNeeded,
  skipOffline: flag('Leave out the members that do not respond. Offline workers are always left out.'),
});
export type RebootRequest = Type.Static<typeof RebootRequest>;

export const RebootStep = Type.Object({
  hostId: HostIdSchema,
  hostName: HostName,
  step: Type.Enum([
    'waiting',
    'draining',
    'upgrading',
    'rebooting',
    'recovering',
    'uncordoning',
    'done',
    'skipped',
    'failed',
  ]),
  notRebooted: Type.Optional(
    Type.Enum(['offline', 'unsupported', 'not-needed', 'window-closed', 'removed', 'stopped']),
  ),
});
export type RebootStep = Type.Static<typeof RebootStep>;

const plan = {
  steps: Type.Array(RebootStep, { maxItems: limits.members }),
  outages: Type.Array(
    Type.Object({
      app: Type.String({ maxLength: 256, description: 'STACK/APP' }),
      hostName: HostName,
      cause: Type.Enum(['volume', 'no-host', 'move'], {
        description:
          'The app waits for its host because of a volume, or because no other host can run it. Or it stops while it moves.',
      }),
    }),
    { maxItems: LISTED_OUTAGES, description: 'The apps that will have no ready replica for a while.' },
  ),
};

export const RebootPlan = Type.Object(plan, { $id: 'RebootPlan' });
export type RebootPlan = Type.Static<typeof RebootPlan>;

const run = {
  ...plan,
  ...options,
  onlyIfNeeded,
  window: Type.Optional(
    Type.Object({ opensAt: Timestamp, closesAt: Timestamp }, { description: 'The window that started the run.' }),
  ),
};

export const rebootOperationFields = {
  kind: Type.Literal('reboot'),
  ...run,
  stepStartedAt: Timestamp,
  waitingFor: Type.Optional(detailOf(1_024)),
  /** The current host's boot ID before its reboot. */
  bootId: Type.Optional(Type.String({ maxLength: 64 })),
  /** The current host's containers that were ready after the drain, and must be ready again. */
  awaited: Type.Optional(Type.Array(Type.String({ maxLength: 64 }), { maxItems: limits.containersPerHost })),
};

/** Marks a host as taken out of service by a rolling reboot, until it is healthy again. */
export const RebootHold = Type.Object({
  operationId: OperationIdSchema,
  /** The cordon state to restore. */
  wasCordoned: Type.Boolean(),
  /** The drain that the reboot started. */
  drainId: Type.Optional(OperationIdSchema),
  /** No other host accepts containers, so there is no drain. */
  isAlone: Type.Optional(Type.Boolean()),
  /** The host is expected to go down, so its volumes must not fail over. */
  mayGoDown: Type.Optional(Type.Boolean()),
});

export const RebootWindow = requestBody('RebootWindow', {
  day: Type.Enum(weekdays),
  time: Type.String({ pattern: '^([01][0-9]|2[0-3]):[0-5][0-9]$', description: 'HH:MM in `timeZone`.' }),
  timeZone: Type.Optional(TimeZone),
  durationMs: duration('No further host is started after this time.'),
  ...options,
});
export type RebootWindow = Type.Static<typeof RebootWindow>;

export const RebootWindowStatus = Type.Object(
  {
    window: Type.Optional(Type.Object(RebootWindow.properties)),
    opensAt: Type.Optional(Timestamp),
    isOpen: Type.Boolean({ description: 'If true, `opensAt` is in the past.' }),
  },
  { $id: 'RebootWindowStatus' },
);
export type RebootWindowStatus = Type.Static<typeof RebootWindowStatus>;

const command = <K extends string, P extends Type.TProperties>(kind: K, properties: P) =>
  Type.Object({ kind: Type.Literal(kind), ...properties }, { additionalProperties: false });

export const rebootCommands = [
  command('reboot.start', run),
  command('reboot.cancel', { operationId: OperationIdSchema }),
  command('reboot-window.set', RebootWindow.properties),
  command('reboot-window.delete', {}),
] as const;
