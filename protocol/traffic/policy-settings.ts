/** The settings of a route policy, as typed in the CLI's flags and in spec files. */

import { HEADER_NAME, isAppName, isName } from '../foundation/names.ts';
import { integer, isMapping, like, type Reader, textOf, withoutUndefined } from '../foundation/setting-reader.ts';
import { type Message, msg } from '../messages/message.ts';
import type { BasicAuthUser, ForwardAuth, RoutePolicy } from '../schemas/traffic/route-policy.ts';
import { parseDuration, writeDuration } from '../units.ts';
import { isAddressRange } from './address-range.ts';
import { BCRYPT_COST_MAX, isUsableHash, ruleNamesOf } from './route-policies.ts';
import { isPathPrefix } from './route-syntax.ts';

/** The setting of each rule, with the settings that refine it. */
export const policyRules = {
  allow: [],
  deny: [],
  basicAuth: [],
  forwardAuth: ['forwardAuthHeaders'],
  teamOnly: [],
  rateLimit: ['rateBurst'],
  requestHeaders: [],
  responseHeaders: [],
  redirectTo: ['redirectStatus'],
  compress: [],
  maintenance: ['maintenanceBody', 'maintenanceType', 'maintenanceAllow'],
} as const;

type Rule = keyof typeof policyRules;
type PolicySetting = 'path' | Rule | (typeof policyRules)[Rule][number];
/** The values come from YAML, so they can have any type. `false` is the same as an omitted setting. */
type PolicySettings = Readonly<Partial<Record<PolicySetting, unknown>>>;

/** An invalid value. `setting` is absent if the error is about the whole policy. */
export interface PolicyError {
  readonly setting?: string;
  readonly message: Message;
}

const settingNames = ['path', ...Object.entries(policyRules).flat(2)];
const matching = (pattern: RegExp) => (text: string) => (pattern.test(text) ? text : undefined);

const path = like('/admin', (text) => (text !== '' && isPathPrefix(text.replace(/\/$/, '')) ? text : undefined));
const range: Reader<string> = {
  parse: (text) => (isAddressRange(text) ? text : undefined),
  invalid: (text) => msg('policies.range-invalid', { text }),
};
const headerName = like('Remote-User', matching(new RegExp(HEADER_NAME)));
const onOff = like('true', (text) => (text === 'true' ? true : undefined));
const anyText = like('', (text) => text);
const contentType = like('text/html', matching(/^[\x20-\x7e]{1,128}$/));
const redirectTo = like('example.com', matching(/^[\x21-\x7e]{1,1024}$/));
const redirectStatus = like('301, 302, 307, 308', (text) =>
  ([301, 302, 307, 308] as const).find((status) => String(status) === text),
);
const forwardAuth = like('auth:9091/verify', (text): ForwardAuth | undefined => {
  const [, stack, app = '', digits = '', path] = /^(?:([^/:]+)\/)?([^/:]+):(\d+)(\/[!"$-~]*)?$/.exec(text) ?? [];
  const port = integer(1, 65_535).parse(digits);
  const isValid = port !== undefined && isAppName(app) && (stack === undefined || isName(stack));
  return isValid ? { app, port, ...withoutUndefined({ stack, path }) } : undefined;
});
const rateLimit = like('100/1m', (text) => {
  const [, count = '', period = ''] = /^(\d+)\/(.+)$/.exec(text) ?? [];
  const requests = integer(1, 1_000_000).parse(count);
  const periodMs = parseDuration(period) ?? parseDuration(`1${period}`) ?? 0;
  return requests !== undefined && periodMs >= 100 && periodMs <= 86_400_000 ? { requests, periodMs } : undefined;
});

/** Reads a name, a line of an htpasswd file, or a mapping. An error never repeats what may be a password. */
export function readUser(entry: unknown): BasicAuthUser | Message {
  const [, first, hash] = /^([^:]*)(?::(.*))?$/s.exec(textOf(entry) ?? '') ?? [];
  const { name, password, passwordHash, ...others }: Readonly<Record<string, unknown>> = isMapping(entry)
    ? entry
    : { name: first, passwordHash: hash };
  if (typeof name !== 'string' || !/^[!-9;-~]{1,128}$/.test(name) || Object.keys(others).length > 0)
    return msg('policy-settings.user-invalid');
  if (password !== undefined && passwordHash !== undefined) return msg('policies.password-and-hash', { name });
  if (password !== undefined)
    return typeof password === 'string' && password !== ''
      ? { name, password }
      : msg('policy-settings.password-empty', { name });
  if (passwordHash === undefined) return { name };
  return typeof passwordHash === 'string' && isUsableHash(passwordHash)
    ? { name, passwordHash }
    : msg('policies.hash-invalid', { name, cost: BCRYPT_COST_MAX });
}

/** Returns functions that read one setting each, and add what is wrong to `errors`. */
function readersOf(settings: PolicySettings, errors: PolicyError[]) {
  const fail = (setting: string, message: Message): undefined => void errors.push({ setting, message });
  const isSet = (setting: PolicySetting) => ![undefined, false, 'false'].some((off) => off === settings[setting]);
  const convert = <T>(setting: string, value: unknown, { parse, invalid }: Reader<T>): T | undefined => {
    const text = textOf(value);
    if (text === undefined) return fail(setting, msg('mapping.expected-text'));
    return parse(text) ?? fail(setting, invalid(text));
  };
  const items = (setting: PolicySetting): unknown[] | undefined => {
    if (!isSet(setting)) return undefined;
    const list = [settings[setting] ?? []].flat();
    // An empty list must not silently admit everyone.
    return list.length > 0 ? list : fail(setting, msg('policy-settings.list-empty'));
  };
  return {
    isSet,
    one: <T>(setting: PolicySetting, reader: Reader<T>) =>
      isSet(setting) ? convert(setting, settings[setting], reader) : undefined,
    list: (setting: PolicySetting, reader: Reader<string>) =>
      items(setting)?.flatMap((item) => convert(setting, item, reader) ?? []),
    users: () =>
      items('basicAuth')
        ?.map(readUser)
        .flatMap((user) => ('code' in user ? (fail('basicAuth', user) ?? []) : user)),
    headers(setting: PolicySetting): Record<string, string> | undefined {
      const headers = settings[setting];
      if (!isSet(setting)) return undefined;
      if (!isMapping(headers)) return fail(setting, msg('mapping.expected-mapping'));
      const entries = Object.entries(headers).map(([name, value]) => {
        const text = matching(/^[\x20-\x7e]*$/)(textOf(value) ?? '\0');
        convert(setting, name, headerName);
        return [name, text ?? fail(setting, msg('policy-settings.header-value', { name }))];
      });
      return entries.length === 0 ? undefined : Object.fromEntries(entries);
    },
  };
}

/** Builds a policy from its settings. It must not be used if there are errors. */
export function readPolicy(settings: unknown): { readonly policy: RoutePolicy; readonly errors: PolicyError[] } {
  if (!isMapping(settings)) return { policy: {}, errors: [{ message: msg('mapping.expected-mapping') }] };
  const errors: PolicyError[] = Object.keys(settings)
    .filter((setting) => !settingNames.includes(setting))
    .map((setting) => ({ setting, message: msg('ingress.setting-unknown', { fields: settingNames }) }));
  const { isSet, one, list, users, headers } = readersOf(settings, errors);
  for (const [rule, details] of Object.entries(policyRules))
    for (const setting of details)
      if (isSet(setting) && settings[rule] === undefined)
        errors.push({ setting, message: msg('policy-settings.needs-rule', { rule }) });
  const auth = one('forwardAuth', forwardAuth);
  const rate = one('rateLimit', rateLimit);
  const to = one('redirectTo', redirectTo);
  const policy = withoutUndefined({
    path: one('path', path),
    allow: list('allow', range),
    deny: list('deny', range),
    basicAuth: users(),
    forwardAuth: auth && { ...auth, ...withoutUndefined({ copyHeaders: list('forwardAuthHeaders', headerName) }) },
    teamOnly: one('teamOnly', onOff),
    rateLimit: rate && { ...rate, ...withoutUndefined({ burst: one('rateBurst', integer(1, 1_000_000)) }) },
    requestHeaders: headers('requestHeaders'),
    responseHeaders: headers('responseHeaders'),
    redirect: to === undefined ? to : { to, ...withoutUndefined({ status: one('redirectStatus', redirectStatus) }) },
    compress: one('compress', onOff),
    maintenance:
      one('maintenance', onOff) &&
      withoutUndefined({
        body: one('maintenanceBody', anyText),
        contentType: one('maintenanceType', contentType),
        allow: list('maintenanceAllow', range),
      }),
  });
  return { policy, errors };
}

/** Checks whether a policy has no rule. Such a policy is not sent. */
export const isEmptyPolicy = (policy: RoutePolicy): boolean => ruleNamesOf(policy).length === 0;

/** Returns the settings from which `readPolicy` builds this policy. */
export function writePolicy({ forwardAuth: auth, rateLimit: rate, redirect, maintenance, ...same }: RoutePolicy) {
  return withoutUndefined({
    ...same,
    forwardAuth:
      auth && `${auth.stack === undefined ? '' : `${auth.stack}/`}${auth.app}:${auth.port}${auth.path ?? ''}`,
    forwardAuthHeaders: auth?.copyHeaders?.length ? auth.copyHeaders : undefined,
    rateLimit: rate && `${rate.requests}/${writeDuration(rate.periodMs)}`,
    rateBurst: rate?.burst,
    redirectTo: redirect?.to,
    redirectStatus: redirect?.status,
    maintenance: maintenance && true,
    maintenanceBody: maintenance?.body,
    maintenanceType: maintenance?.contentType,
    maintenanceAllow: maintenance?.allow,
  });
}
