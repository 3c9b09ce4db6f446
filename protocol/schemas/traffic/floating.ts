import Type from 'typebox';
import { field } from '../../resources/fields.ts';
import { resource } from '../../resources/resource.ts';
import { AppName, Constraint, Name, Timestamp } from '../foundation/common.ts';
import { detailOf } from '../foundation/message.ts';
import { command, requestBody } from '../foundation/request.ts';
import { SelectorRules } from './ingress.ts';
import { Ipv4, Port } from './network.ts';

const PORTS_MAX = 32;

export const floatingRange = resource('floating-range', {
  noun: 'range of floating addresses',
  purpose:
    'Provides addresses on the LAN that move to another host when their holder fails. Most clouds do not pass such addresses.',
  deletion: 'No floating address can be taken. Release those in use first.',
  isPublic: true,
  examples: ['shoal setting set floating-range --range 192.168.1.240-192.168.1.249'],
  fields: {
    range: field(Type.String({ maxLength: 64 }), {
      label: 'Address range',
      help: "FIRST-LAST within one /24, or one address. They must be unused addresses on the hosts' LAN, outside the DHCP range.",
      isRequired: true,
      example: '192.168.1.240-192.168.1.249',
    }),
    selector: field(SelectorRules, {
      label: 'Hosts that may hold them',
      isRare: true,
      help: 'A rule such as site==office. Without it, all hosts on the LAN may.',
      example: ['site==office'],
    }),
  },
  columns: ['range', 'selector'],
});

/** The range after it has been parsed. An empty selector selects all hosts on the LAN. */
const FloatingRange = Type.Object({ first: Ipv4, last: Ipv4, selector: Type.Array(Constraint) });
export type FloatingRange = Type.Static<typeof FloatingRange>;

const FloatingPort = Type.Object(
  {
    protocol: Type.Enum(['tcp', 'udp']),
    port: Type.Integer({ ...Port, description: 'The port on the floating address.' }),
    targetPort: Type.Integer({ ...Port, description: "The port of the app's containers." }),
  },
  { additionalProperties: false },
);
export type FloatingPort = Type.Static<typeof FloatingPort>;

const claimFields = {
  address: Ipv4,
  /** Absent for the address of the ingress. */
  stack: Type.Optional(Name),
  app: Type.Optional(AppName),
  ports: Type.Array(FloatingPort, { maxItems: PORTS_MAX }),
  /** If two records have the same address, the older one is served. */
  createdAt: Timestamp,
};

/** The floating address of the ingress or of one app, as stored in the catalog. */
export const FloatingRecord = Type.Object({ ...claimFields, appUid: Type.Optional(Type.String({ maxLength: 64 })) });
export type FloatingRecord = Type.Static<typeof FloatingRecord>;

export const FloatingAddress = Type.Object(
  {
    ...claimFields,
    state: Type.Enum(['held', 'unheld', 'duplicate', 'unknown', 'conflict'], {
      description:
        '`unknown`: the holder is probably a host whose agent does not respond. `conflict`: the address is not served for this app.',
    }),
    holders: Type.Array(Name, { description: 'The hosts that have the address now.' }),
    standbys: Type.Array(Name, { description: 'The hosts that can take it over.' }),
    problems: Type.Array(detailOf(1_024)),
  },
  { $id: 'FloatingAddress' },
);
export type FloatingAddress = Type.Static<typeof FloatingAddress>;

/** Why the clients of an address get errors, as stored in the catalog. */
export const FloatingFailure = Type.Object({
  address: Ipv4,
  stack: claimFields.stack,
  app: claimFields.app,
  state: Type.Enum(['unheld', 'duplicate', 'conflict']),
  problem: detailOf(1_024),
});
export type FloatingFailure = Type.Static<typeof FloatingFailure>;

export const FloatingAddresses = Type.Object(
  { range: Type.Optional(FloatingRange), items: Type.Array(FloatingAddress) },
  { $id: 'FloatingAddresses' },
);
export type FloatingAddresses = Type.Static<typeof FloatingAddresses>;

/** The response to taking an address. A host holds it a few seconds later. */
export const TakenAddress = Type.Object(claimFields, { $id: 'TakenAddress' });

const address = Type.Optional(Type.String({ ...Ipv4, description: 'Default: the current address, or a free one.' }));
const ports = Type.Array(FloatingPort, {
  minItems: 1,
  maxItems: PORTS_MAX,
  description: 'Replaces the list. An app needs it, and the ingress takes none.',
});
export const FloatingAddressRequest = requestBody('FloatingAddressRequest', { address, ports: Type.Optional(ports) });

const app = { stack: Name, app: AppName };
export const floatingCommands = [
  command('floating-ingress.put', { address }),
  command('floating-ingress.delete', {}),
  command('floating-app.put', { ...app, address, ports }),
  command('floating-app.delete', app),
] as const;
