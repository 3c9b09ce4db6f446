import Type from 'typebox';
import { AppName, ContainerIdSchema, Description, HostIdSchema, Name, Timestamp } from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';
import { command, requestBody } from '../foundation/request.ts';
import { RoleName } from '../workloads/role.ts';
import { Destinations, NetworkExceptions } from './egress.ts';

const closed = { additionalProperties: false } as const;

export const networkLimits = {
  /** Named networks in one mesh. */
  networks: 1_000,
  /** Networks that one container joins. */
  networksPerContainer: 16,
  /** DNS aliases of an app on one network. */
  aliases: 16,
} as const;

/** The name by which a spec refers to the network that every stack has. */
export const DEFAULT_NETWORK = 'default';
/** The address range of a mesh, unless another is chosen when the mesh is created. */
export const DEFAULT_NETWORK_RANGE = '10.208.0.0/12';

const OCTET = '(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])';
const IPV4 = `${OCTET}(\\.${OCTET}){3}`;
export const Ipv4 = Type.String({ pattern: `^${IPV4}$`, description: 'An IPv4 address.' });
const Cidr = Type.String({
  pattern: `^${IPV4}/(3[0-2]|[12]?[0-9])$`,
  description: 'An IPv4 range, such as 10.0.0.0/24.',
});
export const Port = Type.Integer({ minimum: 1, maximum: 65_535 });

/** A network that an app's containers join. */
export const NetworkAttachment = Type.Object(
  {
    name: Name,
    aliases: Type.Optional(
      Type.Array(Type.String({ pattern: '^[a-zA-Z0-9_]([a-zA-Z0-9_.-]*[a-zA-Z0-9_])?$', maxLength: 253 }), {
        maxItems: networkLimits.aliases,
        description: 'Additional DNS names of the app on this network.',
      }),
    ),
  },
  closed,
);
export type NetworkAttachment = Type.Static<typeof NetworkAttachment>;

/** The fields of a version's spec that choose its networks. */
export const networkSpecFields = {
  networkMode: Type.Optional(
    Type.Union([Type.Literal('host'), Type.Literal('none')], {
      description:
        "`host` shares the host's network, and `none` disables networking. Neither can be combined with `networks`.",
    }),
  ),
  networks: Type.Optional(
    Type.Array(NetworkAttachment, {
      minItems: 1,
      maxItems: networkLimits.networksPerContainer,
      description: "The networks to join. `default` is the stack's own network. Default: only that one.",
    }),
  ),
};

/** The fields of a container's state that describe its place in the network. */
export const containerNetworkFields = {
  /** Its address on the container network. Absent until it is created, and in the modes `host` and `none`. */
  address: Type.Optional(Ipv4),
  /** Its address on a macvlan network. */
  lanAddress: Type.Optional(Ipv4),
  /** Absent if it has the name of its host. */
  hostname: Type.Optional(Type.String({ maxLength: 1_024 })),
  ...networkSpecFields,
};

/** Puts containers directly on a LAN. */
export const Macvlan = Type.Object(
  {
    parent: Type.String({
      pattern: '^[a-zA-Z0-9][a-zA-Z0-9_.-]{0,14}$',
      description: 'The host interface on the LAN, such as eth0.',
    }),
    subnet: Cidr,
    gateway: Type.Optional(Ipv4),
    range: Type.String({
      ...Cidr,
      description: 'The part of the subnet that Shoal may assign. Nothing else on the LAN may use it.',
    }),
  },
  closed,
);
export type Macvlan = Type.Static<typeof Macvlan>;

const networkOptions = {
  description: Type.Optional(Description),
  internal: Type.Optional(
    Type.Boolean({ description: 'Containers that are only on internal networks have no route out.' }),
  ),
  macvlan: Type.Optional(Macvlan),
};

/** A named network, which apps of any stack can join. */
export const NetworkRecord = Type.Object({ name: Name, ...networkOptions, createdAt: Timestamp });
export type NetworkRecord = Type.Static<typeof NetworkRecord>;

/** A network as returned by the API. The default network of a stack is named `default` and has `stack` set. */
export const Network = Type.Object(
  {
    ...NetworkRecord.properties,
    stack: Type.Optional(Name),
    allowList: Type.Optional(Destinations),
    apps: Type.Array(Type.String(), { description: 'The deployed apps on this network, as STACK/APP.' }),
  },
  { $id: 'Network' },
);
export type Network = Type.Static<typeof Network>;

export const NetworkRequest = requestBody('NetworkRequest', { name: Name, ...networkOptions });

/** The address range of the mesh. The first half is divided into host subnets, and the second half holds app addresses. */
export const NetworkSettings = Type.Object({ range: Cidr });
export type NetworkSettings = Type.Static<typeof NetworkSettings>;

/** The subnet allocated to a host, and how to reach its WireGuard tunnel. Only that host writes it. */
export const SubnetRecord = Type.Object({
  hostId: HostIdSchema,
  subnet: Cidr,
  /** If two hosts are allocated the same subnet, the older allocation wins. */
  claimedAt: Timestamp,
  publicKey: Type.String({ pattern: '^[A-Za-z0-9+/]{43}=$' }),
  port: Port,
  /** The largest packet that fits through this host's tunnel. */
  mtu: Type.Integer({ minimum: 576, maximum: 65_535 }),
});
export type SubnetRecord = Type.Static<typeof SubnetRecord>;

/** The virtual IP address allocated to an app, or to one of its roles. */
export const AppAddressRecord = Type.Object({
  stack: Name,
  app: AppName,
  appUid: Type.String({ maxLength: 64 }),
  role: Type.Optional(RoleName),
  address: Ipv4,
  /** If two apps are allocated the same address, the older allocation wins. */
  claimedAt: Timestamp,
});
export type AppAddressRecord = Type.Static<typeof AppAddressRecord>;

/** A container's lease of an address on a macvlan network. */
export const LanLeaseRecord = Type.Object({
  network: Name,
  containerId: ContainerIdSchema,
  hostId: HostIdSchema,
  address: Ipv4,
  /** If two containers lease the same address, the older lease wins. */
  claimedAt: Timestamp,
});
export type LanLeaseRecord = Type.Static<typeof LanLeaseRecord>;

/** A ready replica that receives a service's traffic. */
export const AppEndpoint = Type.Object(
  {
    containerId: ContainerIdSchema,
    hostId: HostIdSchema,
    address: Ipv4,
    replica: Type.Integer({ minimum: 0 }),
    version: Type.Integer({ minimum: 1 }),
    weight: Type.Integer({ minimum: 0, description: 'Its share of the traffic, relative to the other endpoints.' }),
    isCanary: Type.Boolean(),
    zone: Type.Optional(Type.String({ description: "Its host's zone. Present only while traffic prefers zones." })),
    localWeight: Type.Optional(
      Type.Integer({
        minimum: 0,
        description: 'Replaces `weight` for the traffic from the responding host, which prefers its own zone.',
      }),
    ),
  },
  { $id: 'AppEndpoint' },
);
export type AppEndpoint = Type.Static<typeof AppEndpoint>;

/** An app as other containers see it. */
export const AppAddress = Type.Object(
  {
    stack: Name,
    app: AppName,
    /** The virtual IP address. Absent for a moment after the app is created, and when the range is exhausted. */
    address: Type.Optional(Ipv4),
    networks: Type.Array(NetworkAttachment),
    /** Present if its names resolve to the endpoints, not to `address`. */
    endpointMode: Type.Optional(Type.Literal('dnsrr')),
    endpoints: Type.Array(AppEndpoint),
    roles: Type.Optional(
      Type.Array(Type.Object({ name: RoleName, address: Type.Optional(Ipv4), endpoints: Type.Array(AppEndpoint) }), {
        description: 'Where each name `ROLE.APP` leads.',
      }),
    ),
    ...NetworkExceptions.properties,
  },
  { $id: 'AppAddress' },
);
export type AppAddress = Type.Static<typeof AppAddress>;

/** The result of one network check, run from the host that serves the request. */
export const NetworkCheck = Type.Object(
  {
    kind: Type.Union([
      Type.Literal('service'),
      Type.Literal('tunnel'),
      Type.Literal('path'),
      Type.Literal('mtu'),
      Type.Literal('dns'),
      Type.Literal('route'),
      Type.Literal('egress'),
    ]),
    hostName: Name,
    ok: Type.Boolean(),
    isWarning: Type.Optional(
      Type.Boolean({ description: 'Nothing failed, but the check is incomplete or found a risk.' }),
    ),
    detail: Type.String({ maxLength: 1_024 }),
    codedDetail,
  },
  { $id: 'NetworkCheck' },
);
export type NetworkCheck = Type.Static<typeof NetworkCheck>;

export const networkCommands = [
  command('network.create', { network: Name, ...networkOptions }),
  command('network.delete', { network: Name }),
] as const;
