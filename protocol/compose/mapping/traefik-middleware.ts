import { Check } from 'typebox/value';
import { RoutePolicy } from '../../schemas/traffic/route-policy.ts';
import { isAddressRange } from '../../traffic/address-range.ts';
import { readUser } from '../../traffic/policy-settings.ts';
import { FRAMING_HEADER } from '../../traffic/route-policies.ts';
import { parseDurationOrSeconds } from '../../units.ts';
import { compact } from './compact.ts';

/** The options of a middleware, by lowercase key. The middleware's own label has the key ''. */
export type Options = ReadonlyMap<string, string>;

/** What one middleware does. */
export interface Effect {
  readonly policy?: RoutePolicy;
  readonly isRedirected?: boolean;
  readonly strippedPrefixes?: readonly string[];
  readonly maxBodyBytes?: number;
  readonly redirect?: { readonly regex: string; readonly replacement: string; readonly isPermanent: boolean };
  readonly allowedHosts?: readonly string[];
  /** The options that a route does without. */
  readonly extras?: readonly string[];
}

/** Returns the app that a DNS name of the stack leads to. */
export type AppFinder = (name: string) => string | undefined;

/** Returns undefined if the middleware may restrict access or rewrite requests, and a route cannot do the same. */
type Mapper = (options: Options, findApp: AppFinder) => Effect | undefined;

export const listIn = (text: string | undefined): string[] => text?.match(/[^\s,]+/g) ?? [];
export const isTrue = (text: string | undefined): boolean => /^(true|t|1)$/i.test(text ?? '');
const othersIn = (options: Options, ...known: readonly string[]) =>
  [...options.keys()].filter((key) => !known.includes(key));

/** Refuses the options that are not listed, because any of them may narrow who is admitted. */
const strict =
  (mapped: readonly string[], optional: readonly string[], map: Mapper): Mapper =>
  (options, findApp) => {
    const effect = othersIn(options, ...mapped, ...optional).length === 0 ? map(options, findApp) : undefined;
    return effect && { ...effect, extras: othersIn(options, ...mapped) };
  };

const allowList = strict(['sourcerange'], ['rejectstatuscode'], (options) => {
  const allow = listIn(options.get('sourcerange'));
  return allow.every(isAddressRange) ? { policy: { allow } } : undefined;
});

const basicAuth = strict(['users', 'removeheader'], ['realm'], (options) => {
  const users = listIn(options.get('users')).map(readUser);
  const valid = users.flatMap((user) => ('passwordHash' in user ? user : []));
  return new Set(valid.map(({ name }) => name)).size === users.length ? { policy: { basicAuth: valid } } : undefined;
});

const forwardAuth = strict(
  ['address', 'authresponseheaders', 'trustforwardheader'],
  ['maxresponsebodysize', 'addauthcookiestoresponse'],
  (options, findApp) => {
    const [, name = '', port = '80', rest] =
      /^http:\/\/([\w.-]+)(?::(\d+))?([/?].*)?$/.exec(options.get('address') ?? '') ?? [];
    const app = findApp(name);
    const copyHeaders = listIn(options.get('authresponseheaders'));
    if (app === undefined || copyHeaders.some((header) => FRAMING_HEADER.test(header))) return undefined;
    const path = rest?.replace(/^\?/, '/?');
    return { policy: { forwardAuth: { app, port: Number(port), ...compact({ path, copyHeaders }) } } };
  },
);

/** Traefik's defaults are no limit, a period of one second, and a burst of one request. */
const rateLimit = strict(['average', 'period', 'burst'], [], (options) => {
  const requests = Number(options.get('average') ?? 0);
  const periodMs = parseDurationOrSeconds(options.get('period') ?? '1s') ?? 0;
  const burst = Math.max(1, Number(options.get('burst') ?? 1));
  return requests === 0 ? {} : { policy: { rateLimit: { requests, periodMs, burst } } };
});

/** The options that stand for a response header. Those with a value are switches. A later one wins. */
const SECURITY_HEADERS: Readonly<Record<string, readonly [name: string, value?: string]>> = {
  framedeny: ['X-Frame-Options', 'DENY'],
  customframeoptionsvalue: ['X-Frame-Options'],
  contenttypenosniff: ['X-Content-Type-Options', 'nosniff'],
  browserxssfilter: ['X-Xss-Protection', '1; mode=block'],
  custombrowserxssvalue: ['X-Xss-Protection'],
  contentsecuritypolicy: ['Content-Security-Policy'],
  contentsecuritypolicyreportonly: ['Content-Security-Policy-Report-Only'],
  referrerpolicy: ['Referrer-Policy'],
  permissionspolicy: ['Permissions-Policy'],
  featurepolicy: ['Feature-Policy'],
};
const STS_OPTIONS = ['stsseconds', 'stsincludesubdomains', 'stspreload', 'forcestsheader'];
const REDIRECT_OPTIONS = ['sslredirect', 'ssltemporaryredirect'];

const headers: Mapper = (options) => {
  const used = [...STS_OPTIONS, ...REDIRECT_OPTIONS, 'allowedhosts'];
  const maps = { request: new Map<string, string>(), response: new Map<string, string>() };
  const set = (key: string, side: keyof typeof maps, name: string, value: string) => {
    if (FRAMING_HEADER.test(name) || !Check(RoutePolicy, { requestHeaders: { [name]: value } })) return;
    maps[side].set(name, value);
    used.push(key);
  };
  for (const [key, text] of options) {
    const [, side, name] = /^custom(request|response)headers\.(.+)$/.exec(key) ?? [];
    if (name !== undefined)
      set(
        key,
        side === 'request' ? side : 'response',
        name.replace(/\b[a-z]/g, (letter) => letter.toUpperCase()),
        text.trim(),
      );
  }
  for (const [key, [name, fixed]] of Object.entries(SECURITY_HEADERS)) {
    const text = options.get(key)?.replace(/\s+/g, ' ').trim();
    if (text && (fixed === undefined || isTrue(text))) set(key, 'response', name, fixed ?? text);
    else used.push(key);
  }
  const seconds = Number(options.get('stsseconds'));
  const sts = [
    `max-age=${seconds}`,
    ...(isTrue(options.get('stsincludesubdomains')) ? ['includeSubDomains'] : []),
    ...(isTrue(options.get('stspreload')) ? ['preload'] : []),
  ];
  if (seconds > 0) maps.response.set('Strict-Transport-Security', sts.join('; '));
  return {
    policy: compact({
      requestHeaders: Object.fromEntries(maps.request),
      responseHeaders: Object.fromEntries(maps.response),
    }),
    isRedirected: REDIRECT_OPTIONS.some((key) => isTrue(options.get(key))),
    ...compact({ allowedHosts: listIn(options.get('allowedhosts')?.toLowerCase()) }),
    extras: othersIn(options, ...used),
  };
};

const optional: Mapper = () => ({ extras: [''] });

const mappers = new Map<string, Mapper>(
  Object.entries({
    ipallowlist: allowList,
    ipwhitelist: allowList,
    basicauth: basicAuth,
    forwardauth: forwardAuth,
    ratelimit: rateLimit,
    headers,
    redirectregex: strict(['regex', 'replacement', 'permanent'], [], (options) => ({
      redirect: {
        regex: options.get('regex') ?? '',
        replacement: options.get('replacement') ?? '',
        isPermanent: isTrue(options.get('permanent')),
      },
    })),
    redirectscheme: () => ({ isRedirected: true }),
    stripprefix: (options) => ({
      strippedPrefixes: listIn(options.get('prefixes')).map((prefix) => prefix.replace(/\/$/, '')),
    }),
    compress: (options) =>
      options.get('') === 'false' ? {} : { policy: { compress: true }, extras: othersIn(options, '') },
    buffering: (options) => {
      const maxBodyBytes = Number(options.get('maxrequestbodybytes') ?? 0);
      if (!Number.isSafeInteger(maxBodyBytes) || maxBodyBytes < 0) return undefined;
      return { ...(maxBodyBytes > 0 && { maxBodyBytes }), extras: othersIn(options, 'maxrequestbodybytes') };
    },
    retry: optional,
    circuitbreaker: optional,
    errors: optional,
    contenttype: optional,
  } satisfies Record<string, Mapper>),
);

/** Maps a middleware of Traefik 2 or 3. Returns undefined if a route without it, or with a part of it, would be wrong. */
export function effectOf(type: string, options: Options, findApp: AppFinder): Effect | undefined {
  const effect = mappers.get(type)?.(options, findApp);
  return Check(RoutePolicy, effect?.policy ?? {}) ? effect : undefined;
}

/** The settings of a Traefik 1 frontend, as the type and option of a middleware. `$1` is the rest of the key. */
const FRONTEND_KEYS: readonly (readonly [RegExp, string])[] = [
  [/^whitelistsourcerange$/, 'ipwhitelist.sourcerange'],
  [/^whitelist\.(.+)/, 'ipwhitelist.$1'],
  [/^auth\.basic$/, 'basicauth.users'],
  [/^auth\.basic\.(.+)/, 'basicauth.$1'],
  [/^auth\.forward\.(.+)/, 'forwardauth.$1'],
  [/^redirect\.entrypoint$/, 'redirectscheme.scheme'],
  [/^redirect\.(.+)/, 'redirectregex.$1'],
];

/** Rewrites the settings of a Traefik 1 frontend as `TYPE.OPTION` of the middleware that does the same. */
export function frontendMiddlewareOf(settings: Options): Options {
  const sets = new Set([...settings.keys()].flatMap((key) => /^ratelimit\.rateset\.[^.]+/.exec(key) ?? []));
  const isNeutral = (key: string, text: string) =>
    ['rule', 'entrypoints', 'priority', 'passhostheader'].includes(key) ||
    (key === 'whitelist.usexforwardedfor' && !isTrue(text)) ||
    (key === 'ratelimit.extractorfunc' && text === 'client.ip') ||
    (key === 'redirect.permanent' && !settings.has('redirect.regex'));
  return new Map(
    [...settings].flatMap(([key, text]): [string, string][] => {
      if (isNeutral(key, text)) return [];
      if (/^headers\.custom(request|response)headers$/.test(key))
        return text.split('||').map((header) => {
          const [name = '', ...value] = header.split(':');
          return [`${key}.${name.trim().toLowerCase()}`, value.join(':')];
        });
      if (sets.size === 1 && key.startsWith('ratelimit.')) return [[key.replace(/\.rateset\.[^.]+/, ''), text]];
      const [pattern, replacement = ''] = FRONTEND_KEYS.find(([each]) => each.test(key)) ?? [];
      return [[pattern ? key.replace(pattern, replacement) : key, text]];
    }),
  );
}
