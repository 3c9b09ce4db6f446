import Type from 'typebox';
import { isUnderLocalhost } from '../../foundation/localhost.ts';
import { field } from '../../resources/fields.ts';
import { resource, type TypeOf } from '../../resources/resource.ts';
import { type Constraint, HostIdSchema, Name } from '../foundation/common.ts';
import { codedDetail, detailOf } from '../foundation/message.ts';
import { Port } from './network.ts';
import { AddressRange, policyLimits } from './route-policy.ts';

/** Conditions on host labels, such as `role==edge`, of which a host must meet all. */
export const SelectorRules = Type.Array(Type.String({ maxLength: 1_024 }), { maxItems: 16 });

export const ingress = resource('ingress', {
  noun: 'ingress setting',
  purpose: 'Chooses the domain and the hosts that serve HTTP routes, and names the load balancers in front of them.',
  deletion: 'Routes without a name lose their subdomain, all hosts serve HTTP routes, and no load balancer is trusted.',
  isPublic: true,
  examples: [
    'shoal setting set ingress --domain apps.example.com',
    'shoal setting set ingress --selector role==edge --trusted-proxy 10.0.5.0/24',
    'shoal setting set ingress --unset selector',
  ],
  fields: {
    domain: field(Type.String({ maxLength: 189 }), {
      label: 'Domain',
      help: 'Routes without a name are served as APP-STACK.DOMAIN, or else get a port. Point *.DOMAIN at the ingress hosts, or add it as a DNS zone.',
      example: 'apps.example.com',
    }),
    selector: field(SelectorRules, {
      label: 'Hosts that serve routes',
      isRare: true,
      help: 'Only hosts that match, such as role==edge, serve public HTTP routes. Without it, all hosts do, except those behind NAT.',
      example: ['role==edge'],
    }),
    trustedProxies: field(Type.Array(AddressRange, { maxItems: policyLimits.ranges }), {
      label: 'Trusted proxies',
      isRare: true,
      help: 'The addresses or ranges of your load balancers. Only their X-Forwarded-For and X-Forwarded-Proto headers are used.',
      flag: 'trusted-proxy',
      example: ['10.0.5.0/24'],
    }),
    proxyProtocolHttpPort: field(Port, {
      label: 'PROXY protocol port for HTTP',
      isRare: true,
      help: 'It serves what port 80 serves, and only to trusted proxies.',
      example: 8080,
    }),
    proxyProtocolHttpsPort: field(Port, {
      label: 'PROXY protocol port for HTTPS',
      isRare: true,
      help: 'It serves what port 443 serves, and only to trusted proxies.',
      example: 8443,
    }),
    publicHttpPort: field(Port, {
      label: 'Public HTTP port',
      isRare: true,
      help: 'The port at which visitors reach port 80 of the hosts through a tunnel or a forwarder. Links to routes then use it, and not HTTPS.',
      example: 7480,
    }),
  },
  status: {
    warnings: Type.Array(detailOf(1_024), {
      description: 'Says if no host is selected, or if a value weakens the policies of routes.',
    }),
  },
  computed: {
    wildcard: {
      label: 'DNS name that must lead to the hosts',
      value: ({ domain }) => (domain === undefined || isUnderLocalhost(`*.${domain}`) ? undefined : `*.${domain}`),
    },
    healthUrl: {
      label: 'Health URL for load balancers',
      value: () => 'http://HOST/.well-known/shoal/health',
    },
  },
  columns: ['domain', 'selector', 'trustedProxies'],
  tables: { warnings: { label: 'Warnings', columns: [{ label: 'Problem', value: (warning) => warning }] } },
});
export type IngressValues = TypeOf<typeof ingress, 'values'>;

/** The ingress setting in the form that the route table and the proxy use. */
export interface IngressSettings {
  readonly domain?: string;
  readonly selector: readonly Constraint[];
  readonly trustedProxies?: readonly string[];
  readonly proxyProtocolPorts?: { readonly http?: number; readonly https?: number };
  readonly publicHttpPort?: number;
}

/** The state of the proxy on one host. */
export const IngressHost = Type.Object(
  {
    hostId: HostIdSchema,
    hostName: Name,
    address: Type.Optional(Type.String()),
    /** Whether the selector matches it. Other hosts serve only internal, TCP and UDP routes. */
    selected: Type.Boolean(),
    /** `idle`: it has nothing to serve. `off`: its container network is turned off. `failed`: see `detail`. */
    state: Type.Union([
      Type.Literal('serving'),
      Type.Literal('idle'),
      Type.Literal('starting'),
      Type.Literal('off'),
      Type.Literal('failed'),
      Type.Literal('unreachable'),
    ]),
    detail: Type.Optional(Type.String({ maxLength: 1_024 })),
    codedDetail,
    warnings: Type.Optional(Type.Array(detailOf(1_024), { description: 'The certificates that its proxy skips.' })),
  },
  { $id: 'IngressHost' },
);
export type IngressHost = Type.Static<typeof IngressHost>;

export const IngressStatus = Type.Object({ hosts: Type.Array(IngressHost) }, { $id: 'IngressStatus' });
export type IngressStatus = Type.Static<typeof IngressStatus>;
