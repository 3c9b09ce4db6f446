import Type from 'typebox';
import { limits } from '../../limits.ts';

/** The label that a host has, with the value `true`, while it is behind NAT. */
export const BEHIND_NAT_LABEL = 'behind-nat';
/** The label that such a host also has if it was a member before it was found to be behind NAT. It keeps serving HTTP routes. */
export const WAS_REACHABLE_LABEL = 'was-reachable';

export const IpAddress = Type.String({ pattern: '^([0-9]{1,3}(\\.[0-9]{1,3}){3}|[0-9a-f]{0,4}:[0-9a-f:]{1,34})$' });

/** How other hosts and visitors reach a host. It is empty if the host's own addresses work for all of them. */
export const Reachability = Type.Object({
  /** The host can only connect outwards. */
  isBehindNat: Type.Optional(Type.Boolean()),
  /** The host was a member before it was found to be behind NAT, so visitors may depend on it. */
  wasReachable: Type.Optional(Type.Boolean()),
  /** The address from which members see its connections, if a router translates it. Unless `isBehindNat`, they can dial it. */
  observedAddress: Type.Optional(IpAddress),
  /** The short ids of the members that can dial its own addresses, because they share a private network with it. */
  lanPeers: Type.Optional(Type.Array(Type.String({ maxLength: 8 }), { maxItems: limits.members })),
  /** The addresses for visitors, at most one for each IP version. Each replaces the default for its version. */
  publicAddresses: Type.Optional(Type.Array(IpAddress, { maxItems: 2 })),
});
export type Reachability = Type.Static<typeof Reachability>;
