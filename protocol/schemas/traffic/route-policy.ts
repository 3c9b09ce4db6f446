import Type from 'typebox';
import { HEADER_NAME } from '../../foundation/names.ts';
import { AppName, Name } from '../foundation/common.ts';
import { Port } from './network.ts';

const closed = { additionalProperties: false } as const;

export const policyLimits = {
  policiesPerRoute: 16,
  /** Entries in one address list. */
  ranges: 256,
  users: 32,
  headers: 32,
  /** The JSON text of all policies of one route. Every ingress host holds those of all routes in memory. */
  sizeBytes: 32 * 1024,
} as const;

export const AddressRange = Type.String({
  pattern: '^[0-9A-Fa-f:.]{2,45}(/[0-9]{1,3})?$',
  description: 'An IPv4 or IPv6 address, or a range in CIDR notation.',
});
const ranges = (description: string) =>
  Type.Optional(Type.Array(AddressRange, { minItems: 1, maxItems: policyLimits.ranges, description }));

const headers = (description: string) =>
  Type.Optional(
    Type.Record(Type.String({ pattern: HEADER_NAME }), Type.String({ pattern: '^[\\x20-\\x7e]*$', maxLength: 8_192 }), {
      ...closed,
      maxProperties: policyLimits.headers,
      description: `${description} An empty value removes the header.`,
    }),
  );

const ContentType = Type.String({ pattern: '^[\\x20-\\x7e]{1,128}$' });

export const BasicAuthUser = Type.Object(
  {
    name: Type.String({ pattern: '^[\\x21-\\x39\\x3b-\\x7e]{1,128}$' }),
    password: Type.Optional(Type.String({ minLength: 1, maxLength: 72, description: 'Only its hash is stored.' })),
    passwordHash: Type.Optional(
      Type.String({ maxLength: 160, description: 'As written by `htpasswd`: bcrypt, apr1, SHA-1 or SHA-2.' }),
    ),
  },
  {
    ...closed,
    description:
      'Responses contain only `name`. In a request, a user with only `name` keeps the password that they have on this route.',
  },
);
export type BasicAuthUser = Type.Static<typeof BasicAuthUser>;

export const ForwardAuth = Type.Object(
  {
    stack: Type.Optional(Type.String({ ...Name, description: "Default: the route's stack." })),
    app: AppName,
    port: Port,
    path: Type.Optional(
      Type.String({
        pattern: '^/[\\x21\\x22\\x24-\\x7e]*$',
        maxLength: 1_024,
        description: 'May have a query. Default: /.',
      }),
    ),
    copyHeaders: Type.Optional(
      Type.Array(Type.String({ pattern: HEADER_NAME }), {
        maxItems: policyLimits.headers,
        description: 'The headers of its response that are added to the request. Clients cannot send them.',
      }),
    ),
  },
  {
    ...closed,
    description:
      'An app of the same team that decides on each request. A 2xx status admits it, and any other response goes to the client.',
  },
);
export type ForwardAuth = Type.Static<typeof ForwardAuth>;

/** Rules for the requests to a route, or to a part of it. Every policy that covers a request applies to it. */
export const RoutePolicy = Type.Object(
  {
    path: Type.Optional(
      Type.String({
        maxLength: 256,
        description:
          'A prefix of the path in the URL, such as `/admin`. Case does not matter. Default: the whole route.',
      }),
    ),
    allow: ranges('Only these clients are admitted.'),
    deny: ranges('These clients are refused, even if `allow` lists them.'),
    basicAuth: Type.Optional(Type.Array(BasicAuthUser, { minItems: 1, maxItems: policyLimits.users })),
    forwardAuth: Type.Optional(ForwardAuth),
    teamOnly: Type.Optional(
      Type.Boolean({ description: "Admit only members of the app's team and mesh admins, after they sign in." }),
    ),
    rateLimit: Type.Optional(
      Type.Object(
        {
          requests: Type.Integer({ minimum: 1, maximum: 1_000_000 }),
          periodMs: Type.Integer({ minimum: 100, maximum: 86_400_000 }),
          burst: Type.Optional(
            Type.Integer({
              minimum: 1,
              maximum: 1_000_000,
              description: 'How many may come at once. Default: `requests`.',
            }),
          ),
        },
        { ...closed, description: 'For each client address, or IPv6 /64. Each host counts on its own.' },
      ),
    ),
    requestHeaders: headers('Headers that the app gets.'),
    responseHeaders: headers('Headers that the client gets.'),
    redirect: Type.Optional(
      Type.Object(
        {
          to: Type.String({
            pattern: '^[\\x21-\\x7e]{1,1024}$',
            description:
              "A URL, a host name or a path. It replaces the URL up to the end of the policy's path, and the rest is kept.",
          }),
          status: Type.Optional(Type.Enum([301, 302, 307, 308], { description: 'Default: 308.' })),
        },
        closed,
      ),
    ),
    compress: Type.Optional(Type.Boolean({ description: 'Compress text responses with gzip.' })),
    maintenance: Type.Optional(
      Type.Object(
        {
          body: Type.Optional(Type.String({ maxLength: 16_384, description: 'Default: a short notice.' })),
          contentType: Type.Optional(Type.String({ ...ContentType, description: 'Default: text/html.' })),
          allow: ranges('These clients still reach the app.'),
        },
        { ...closed, description: 'Respond with this page and the status 503.' },
      ),
    ),
  },
  closed,
);
export type RoutePolicy = Type.Static<typeof RoutePolicy>;

/** The fields of a policy that keep some clients out. */
export const accessRules = ['allow', 'deny', 'basicAuth', 'forwardAuth', 'teamOnly'] as const;

/** Checks whether a policy keeps some clients out. */
export const hasAccessRule = (policy: RoutePolicy): boolean => accessRules.some((rule) => Boolean(policy[rule]));
