import Type from 'typebox';
import { limits } from '../../limits.ts';
import { field } from '../../resources/fields.ts';
import { resource, type TypeOf } from '../../resources/resource.ts';
import { HostIdSchema, OperationIdSchema, Timestamp } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';
import { TimeZone } from '../workloads/schedule.ts';

const MINUTE_MS = 60_000;
/** The longest list of outages in a plan. A run with this many accepts further ones. */
export const LISTED_OUTAGES = 200;
export const rebootDefaults = { drainTimeoutMs: 30 * MINUTE_MS, bootTimeoutMs: 15 * MINUTE_MS };
/** In the order of cron. */
export const weekdays = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'] as const;

const flag = (description: string) => Type.Optional(Type.Boolean({ description }));
const duration = (description = '') => Type.Integer({ minimum: MINUTE_MS, maximum: 1_440 * MINUTE_MS, description });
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

const NotRebooted = Type.Enum(['offline', 'unsupported', 'not-needed'], {
  description: 'Why a host is left out.',
});
export type NotRebooted = Type.Static<typeof NotRebooted>;

/** The messages that say why a host is left out, before a run or during it. */
export const rebootSkipCodes = {
  offline: 'reboots.skip-offline',
  unsupported: 'reboots.skip-unsupported',
  'not-needed': 'reboots.skip-not-needed',
  'window-closed': 'reboots.skip-window-closed',
  removed: 'reboots.skip-removed',
} as const;

const PlannedHost = Type.Object({
  hostId: HostIdSchema,
  hostName: HostName,
  notRebooted: Type.Optional(NotRebooted),
});
export type PlannedHost = Type.Static<typeof PlannedHost>;

const plan = {
  hosts: Type.Array(PlannedHost, { maxItems: limits.members, description: 'In the order of their turns.' }),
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

/** What a run needs besides its hosts. */
const rebootSettings = {
  outages: plan.outages,
  ...options,
  onlyIfNeeded,
  window: Type.Optional(
    Type.Object({ opensAt: Timestamp, closesAt: Timestamp }, { description: 'The window that started the run.' }),
  ),
};

const RebootTurn = Type.Object({ id: HostIdSchema, name: HostName, skip: Type.Optional(NotRebooted) });
export type RebootTurn = Type.Static<typeof RebootTurn>;

/** The input of a rolling reboot. The fields of a host are short, because its record also has a step for each one. */
export const RebootInput = Type.Object({ hosts: Type.Array(RebootTurn), ...rebootSettings });
export type RebootInput = Type.Static<typeof RebootInput>;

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

export const rebootWindow = resource('reboot-window', {
  noun: 'reboot window',
  purpose:
    'Reboots the hosts that need it in a weekly window, one at a time. To list the apps that will be down, run: shoal host reboot --all --dry-run',
  deletion: 'Hosts are no longer rebooted automatically. A run that has started continues.',
  examples: ['shoal setting set reboot-window --day sun --time 03:00 --time-zone Europe/Berlin'],
  fields: {
    day: field(Type.Enum(weekdays), {
      label: 'Day',
      isRequired: true,
      example: 'sun',
      labels: {
        sun: 'Sunday',
        mon: 'Monday',
        tue: 'Tuesday',
        wed: 'Wednesday',
        thu: 'Thursday',
        fri: 'Friday',
        sat: 'Saturday',
      },
    }),
    time: field(Type.String({ pattern: '^([01]?[0-9]|2[0-3]):[0-5][0-9]$', examples: ['03:00'] }), {
      label: 'Time (HH:MM)',
      isRequired: true,
      example: '03:00',
    }),
    timeZone: field(TimeZone, { label: 'Time zone', help: 'For example, Europe/Berlin.', default: 'UTC' }),
    durationMs: field(duration(), {
      label: 'Duration',
      help: 'No further host is started after this time.',
      default: 240 * MINUTE_MS,
    }),
    upgradePackages: field(Type.Boolean(), { label: 'Upgrade packages with apt' }),
    moveVolumes: field(Type.Boolean(), { label: 'Move volumes, instead of letting their replicas wait', isRare: true }),
    drainTimeoutMs: field(duration(), {
      label: 'Drain timeout',
      isRare: true,
      help: 'How long to wait for containers to move and jobs to end.',
      default: rebootDefaults.drainTimeoutMs,
    }),
    bootTimeoutMs: field(duration(), {
      label: 'Boot timeout',
      isRare: true,
      help: 'How long a host may take to return, and then to be healthy.',
      default: rebootDefaults.bootTimeoutMs,
    }),
  },
  status: {
    opensAt: Type.Optional(Timestamp),
    isOpen: Type.Boolean({ description: 'If true, `opensAt` is in the past.' }),
  },
  computed: {
    opens: { label: 'Opens', value: ({ isOpen, opensAt }) => (isOpen ? undefined : opensAt) },
    openSince: { label: 'Open since', value: ({ isOpen, opensAt }) => (isOpen ? opensAt : undefined) },
  },
  columns: ['day', 'time', 'timeZone', 'durationMs'],
});
/** When a window opens and closes. */
export type RebootWindow = Pick<TypeOf<typeof rebootWindow, 'values'>, 'day' | 'time' | 'timeZone' | 'durationMs'>;

export const rebootCommands = [command('reboot.start', { ...plan, ...rebootSettings })] as const;
