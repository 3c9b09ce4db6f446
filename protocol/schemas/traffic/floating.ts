import Type from 'typebox';
import { AppName, Constraint, Name, Timestamp } from '../foundation/common.ts';
import { detailOf } from '../foundation/message.ts';
import { command, requestBody } from '../foundation/request.ts';
import { Ipv4, Port } from './network.ts';

const PORTS_MAX = 32;

const Selector = Type.Array(Constraint, {
  maxItems: 16,
  description: 'The hosts that may hold an address. An empty list selects all hosts on the LAN.',
});

export const FloatingRange = Type.Object({ first: Ipv4, last: Ipv4, selector: Selector });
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

export const FloatingRangeSettings = Type.Object(FloatingRange.properties, { $id: 'FloatingRange' });

export const FloatingAddresses = Type.Object(
  { range: Type.Optional(FloatingRangeSettings), items: Type.Array(FloatingAddress) },
  { $id: 'FloatingAddresses' },
);
export type FloatingAddresses = Type.Static<typeof FloatingAddresses>;

/** The response to taking an address. A host holds it a few seconds later. */
export const TakenAddress = Type.Object(claimFields, { $id: 'TakenAddress' });

export const FloatingRangeRequest = requestBody('FloatingRangeRequest', {
  range: Type.String({ maxLength: 64, description: '`FIRST-LAST` within one /24, or one address.' }),
  selector: Type.Optional(Type.Array(Constraint, { maxItems: 16, description: 'Default: the current selector.' })),
});

const address = Type.Optional(Type.String({ ...Ipv4, description: 'Default: the current address, or a free one.' }));
export const IngressAddressRequest = requestBody('IngressAddressRequest', { address });
export const AppAddressRequest = requestBody('AppAddressRequest', {
  address,
  ports: Type.Array(FloatingPort, { minItems: 1, maxItems: PORTS_MAX, description: 'Replaces the list.' }),
});

const app = { stack: Name, app: AppName };
export const floatingCommands = [
  command('floating-range.put', FloatingRangeRequest.properties),
  command('floating-range.delete', {}),
  command('floating-ingress.put', IngressAddressRequest.properties),
  command('floating-ingress.delete', {}),
  command('floating-app.put', { ...app, ...AppAddressRequest.properties }),
  command('floating-app.delete', app),
] as const;
