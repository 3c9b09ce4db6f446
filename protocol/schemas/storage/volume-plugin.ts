import Type from 'typebox';
import { limits } from '../../limits.ts';
import { resource } from '../../resources/resource.ts';
import { HostIdSchema, Name } from '../foundation/common.ts';

/** No part of the name starts with a dot, so it is safe in a URL path and in a file path. */
export const DriverName = Type.String({
  pattern: '^[A-Za-z0-9][\\w.:-]*(/[A-Za-z0-9][\\w.:-]*)*$',
  maxLength: 128,
  description: 'The name of a Docker volume plugin, as in `docker volume create --driver`.',
});

/** The plugin of a new volume, as a user gives it. */
export const PluginRequest = Type.Object(
  {
    driver: DriverName,
    options: Type.Optional(
      Type.Record(Type.String(), Type.String({ maxLength: limits.driverOptionsBytes }), {
        maxProperties: 64,
        description:
          'Driver options. They are stored encrypted, cannot be read or changed, and need a grant for a team.',
      }),
    ),
  },
  { additionalProperties: false },
);
export type PluginRequest = Type.Static<typeof PluginRequest>;

/** The plugin of a volume, as it is in commands and in the catalog. */
export const StoredPlugin = Type.Object(
  {
    driver: DriverName,
    /** The same on all hosts. It ends with a keyed hash of the driver and its options, because Docker never updates those. */
    dockerName: Type.String({ pattern: '^[a-z0-9][\\w.-]+$', maxLength: 255 }),
    encryptedOptions: Type.Optional(Type.String({ minLength: 1, maxLength: 2 * limits.driverOptionsBytes })),
  },
  { additionalProperties: false },
);
export type StoredPlugin = Type.Static<typeof StoredPlugin>;

export const PluginState = Type.Union([Type.Literal('ready'), Type.Literal('missing'), Type.Literal('unresponsive')]);
export type PluginState = Type.Static<typeof PluginState>;

/** How many containers with a disconnected mount a host names for each plugin. */
export const DISCONNECTED_MAX = 32;

/** The state of each allowed plugin on one host. */
export const PluginReport = Type.Array(
  Type.Object({
    driver: DriverName,
    state: PluginState,
    disconnected: Type.Optional(
      Type.Array(Type.String({ maxLength: 12 }), {
        maxItems: DISCONNECTED_MAX,
        description: 'The short Docker IDs of the running containers whose mounts of this plugin no longer work.',
      }),
    ),
  }),
  { maxItems: limits.volumePlugins },
);
export type PluginReport = Type.Static<typeof PluginReport>;

const PluginHost = Type.Object({ hostId: HostIdSchema, hostName: Name, state: PluginState });
export type PluginHost = Type.Static<typeof PluginHost>;

const hostsIn = (hosts: readonly PluginHost[], wanted: PluginState): string[] =>
  hosts.flatMap(({ hostName, state }) => (state === wanted ? hostName : [])).sort();

export const volumePlugins = resource('volume-plugin', {
  noun: 'volume plugin',
  purpose:
    'Allows a Docker volume plugin, which gives replicas on several hosts the same files. Install it on the hosts yourself.',
  deletion: 'New volumes can no longer use it. It stays installed on the hosts.',
  isPublic: true,
  collection: {
    command: 'volume plugin',
    max: { mesh: limits.volumePlugins },
    name: { schema: DriverName, label: 'Driver', example: 'rclone' },
  },
  examples: ['shoal volume plugin set rclone'],
  fields: {},
  status: {
    hosts: Type.Array(PluginHost, {
      description: 'The live hosts that have checked the plugin. A user sees only the hosts that they may read.',
    }),
  },
  computed: {
    ready: { label: 'Ready on', value: ({ hosts }) => hostsIn(hosts, 'ready') },
    missing: { label: 'Missing on', value: ({ hosts }) => hostsIn(hosts, 'missing') },
    unresponsive: { label: 'Unresponsive on', value: ({ hosts }) => hostsIn(hosts, 'unresponsive') },
  },
  columns: ['ready', 'missing', 'unresponsive'],
  tables: {
    hosts: {
      label: 'Status by host',
      columns: [
        { label: 'Host', value: ({ hostName }) => hostName },
        {
          label: 'State',
          states: { ready: ['ok', 'ready'], missing: ['idle', 'missing'], unresponsive: ['bad', 'unresponsive'] },
          value: ({ state }) => state,
        },
      ],
    },
  },
});
