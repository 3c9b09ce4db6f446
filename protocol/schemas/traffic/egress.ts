import Type from 'typebox';
import { AppName, Name } from '../foundation/common.ts';
import { command, orNull, PARTIAL_UPDATE, requestBody } from '../foundation/request.ts';

/** Each destination is a firewall rule on every host where it applies. */
const DESTINATIONS_MAX = 64;

export const Destinations = Type.Array(Type.String({ maxLength: 64 }), {
  maxItems: DESTINATIONS_MAX,
  description:
    'The only destinations outside the container network that can be reached, each as ADDRESS[/BITS][:PORT[-PORT]][/tcp|/udp].',
});

const subject = { type: Type.Enum(['team', 'network']), name: Name };

/** Limits the egress of a team or a named network. */
export const AllowListRecord = Type.Object({ ...subject, allowList: Destinations });
export type AllowListRecord = Type.Static<typeof AllowListRecord>;

export const EgressSettings = requestBody(
  'EgressSettings',
  { allowList: orNull(Destinations) },
  'An empty list allows nothing, and null removes the limit.',
);

export const NetworkExceptions = requestBody(
  'NetworkExceptions',
  {
    canReachMetadata: Type.Optional(
      Type.Boolean({ description: 'The app can reach link-local and cloud metadata addresses.' }),
    ),
    canUseAnyAddress: Type.Optional(
      Type.Boolean({ description: 'The app can send from other addresses than its own, as a VPN does.' }),
    ),
  },
  PARTIAL_UPDATE,
);
export type NetworkExceptions = Type.Static<typeof NetworkExceptions>;

const appExceptions = { stack: Name, app: AppName, ...NetworkExceptions.properties };

/** What a mesh admin has allowed or denied one app. */
export const NetworkExceptionsRecord = Type.Object({ ...appExceptions, appUid: Type.String({ maxLength: 64 }) });

export const egressCommands = [
  command('egress.set', { ...subject, ...EgressSettings.properties }),
  command('network-exceptions.set', appExceptions),
] as const;
