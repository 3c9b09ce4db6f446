import type { BasicAuthUser, RoutePolicy } from '../../../../protocol/schemas/traffic/route-policy.ts';
import { FieldReader, PORT_MAX, type ReadForm, words } from '../../../format/field-reader.ts';
import { isSame } from '../../../format/same.ts';

/** A part of a policy that can be turned on. */
export type Rule = Exclude<keyof RoutePolicy, 'path'>;

/** The rules in the order in which the console lists them. */
export const rules: readonly Rule[] = [
  ...(['allow', 'deny', 'basicAuth', 'teamOnly', 'forwardAuth', 'rateLimit'] as const),
  ...(['requestHeaders', 'responseHeaders', 'redirect', 'compress', 'maintenance'] as const),
];

export const redirectStatuses = [308, 307, 301, 302] as const;
const REQUESTS_MAX = 1_000_000;
const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]+$/;

/** A user with a `password` or a `hash`, or a header to `set` or to `remove`. */
type Row = {
  readonly name: string;
  readonly mode: string;
  readonly value: string;
};

export const newUser: Row = { name: '', mode: 'password', value: '' };
export const newHeader: Row = { name: '', mode: 'set', value: '' };

const headerRows = (headers: Readonly<Record<string, string>> | undefined): readonly Row[] =>
  headers === undefined
    ? [newHeader]
    : Object.entries(headers).map(([name, value]) => ({ name, mode: value === '' ? 'remove' : 'set', value }));

/** Returns the raw values of the policy dialog's fields. A rule that is not in `enabled` keeps its values, but is not sent. */
export function draftOf(policy: RoutePolicy, stack: string) {
  const { forwardAuth: auth, rateLimit, redirect, maintenance } = policy;
  const basicAuth: readonly Row[] = policy.basicAuth?.map(({ name }) => ({ ...newUser, name })) ?? [newUser];
  return {
    path: policy.path ?? '',
    enabled: rules.filter((rule) => Boolean(policy[rule])),
    allow: policy.allow?.join('\n') ?? '',
    deny: policy.deny?.join('\n') ?? '',
    basicAuth,
    authApp: auth === undefined ? '' : `${auth.stack ?? stack}/${auth.app}`,
    authPort: String(auth?.port ?? ''),
    authPath: auth?.path ?? '',
    authHeaders: auth?.copyHeaders?.join('\n') ?? '',
    requests: String(rateLimit?.requests ?? ''),
    periodMs: String(rateLimit?.periodMs ?? 60_000),
    burst: String(rateLimit?.burst ?? ''),
    requestHeaders: headerRows(policy.requestHeaders),
    responseHeaders: headerRows(policy.responseHeaders),
    redirectTo: redirect?.to ?? '',
    redirectStatus: String(redirect?.status ?? 308),
    maintenanceBody: maintenance?.body ?? '',
    maintenanceType: maintenance?.contentType ?? '',
    maintenanceAllow: maintenance?.allow?.join('\n') ?? '',
  };
}
export type PolicyDraft = Readonly<ReturnType<typeof draftOf>>;

/** Returns a path as the API stores it. It is empty for the whole route. */
const normalize = (path = ''): string => path.trim().toLowerCase().replace(/\/$/, '');

/** What a policy is read against. */
export interface PolicyContext {
  readonly stack: string;
  /** The policy that is being edited. */
  readonly before: RoutePolicy | undefined;
  /** The other policies of the route. */
  readonly others: readonly RoutePolicy[];
}

/** Checks whether the API would keep the right password for a user who is sent without one. It finds it by the policy's path. */
export function keepsPassword(name: string, { path }: PolicyDraft, { before, others }: PolicyContext): boolean {
  const has = (policy?: RoutePolicy) => policy?.basicAuth?.some((user) => user.name === name) === true;
  return has(before) && (normalize(path) === normalize(before?.path) || !others.some(has));
}

function readUsers(draft: PolicyDraft, context: PolicyContext, reader: FieldReader): BasicAuthUser[] {
  return draft.basicAuth.map(({ name: typed, mode, value }, index) => {
    const at = `basicAuth/${index}`;
    const name = reader.required(`${at}/name`, typed);
    if (!/^[!-9;-~]+$/.test(name)) reader.refuse(`${at}/name`, 'userName');
    if (draft.basicAuth.slice(0, index).some((row) => row.name.trim() === name))
      reader.refuse(`${at}/name`, 'repeated');
    if (value !== '') return mode === 'hash' ? { name, passwordHash: value.trim() } : { name, password: value };
    if (!keepsPassword(name, draft, context)) reader.refuse(`${at}/value`, 'required');
    return { name };
  });
}

function readHeaders(field: string, rows: readonly Row[], reader: FieldReader): Record<string, string> {
  const names = rows.map(({ name }) => name.trim().toLowerCase());
  return Object.fromEntries(
    rows.map(({ name: typed, mode, value }, index) => {
      const at = `${field}/${index}`;
      const name = reader.required(`${at}/name`, typed);
      if (!HEADER_NAME.test(name)) reader.refuse(`${at}/name`, 'headerName');
      if (names.indexOf(name.toLowerCase()) < index) reader.refuse(`${at}/name`, 'repeated');
      if (mode === 'remove') return [name, ''];
      if (/[^ -~]/.test(value)) reader.refuse(`${at}/value`, 'headerValue');
      return [name, reader.required(`${at}/value`, value)];
    }),
  );
}

function readForwardAuth(draft: PolicyDraft, ownStack: string, reader: FieldReader) {
  const [stack = '', app = ''] = reader.required('authApp', draft.authApp).split('/');
  const [path, copyHeaders] = [draft.authPath.trim(), words(draft.authHeaders)];
  if (!copyHeaders.every((name) => HEADER_NAME.test(name))) reader.refuse('authHeaders', 'headerName');
  return {
    ...(stack !== ownStack && { stack }),
    app,
    port: reader.integer('authPort', draft.authPort, PORT_MAX),
    ...(path !== '' && { path }),
    ...(copyHeaders.length > 0 && { copyHeaders }),
  };
}

/** Builds a policy from the rules that are turned on. */
export function policyOf(draft: PolicyDraft, context: PolicyContext): ReadForm<RoutePolicy> {
  const reader = new FieldReader();
  const ranges = (rule: 'allow' | 'deny') => reader.ranges(rule, reader.required(rule, draft[rule]));
  const read: { readonly [R in Rule]: () => NonNullable<RoutePolicy[R]> } = {
    allow: () => ranges('allow'),
    deny: () => ranges('deny'),
    basicAuth: () => readUsers(draft, context, reader),
    teamOnly: () => true,
    forwardAuth: () => readForwardAuth(draft, context.stack, reader),
    rateLimit: () => ({
      requests: reader.integer('requests', draft.requests, REQUESTS_MAX),
      periodMs: Number(draft.periodMs),
      ...(draft.burst.trim() !== '' && { burst: reader.integer('burst', draft.burst, REQUESTS_MAX) }),
    }),
    requestHeaders: () => readHeaders('requestHeaders', draft.requestHeaders, reader),
    responseHeaders: () => readHeaders('responseHeaders', draft.responseHeaders, reader),
    redirect() {
      const status = redirectStatuses.find((each) => each !== 308 && String(each) === draft.redirectStatus);
      return { to: reader.required('redirectTo', draft.redirectTo), ...(status && { status }) };
    },
    compress: () => true,
    maintenance() {
      const [body, contentType] = [draft.maintenanceBody, draft.maintenanceType.trim()];
      const allow = reader.ranges('maintenanceAllow', draft.maintenanceAllow);
      return { ...(body && { body }), ...(contentType && { contentType }), ...(allow.length > 0 && { allow }) };
    },
  };
  const path = normalize(draft.path);
  if (context.others.some((other) => normalize(other.path) === path)) reader.refuse('path', 'pathTaken');
  if (draft.enabled.length === 0) reader.refuse('enabled', 'noRule');
  const value: RoutePolicy = {
    ...(path !== '' && { path }),
    ...(context.before?.compress === false && { compress: false }),
    ...Object.fromEntries(rules.filter((rule) => draft.enabled.includes(rule)).map((rule) => [rule, read[rule]()])),
  };
  return { value, faults: reader.faults };
}

/**
 * Applies one edit to a route's current policies. `after` comes first in the result, so errors about it have the index 0.
 * Returns undefined if `before` has changed since it was read, or if another policy has taken the path of `after`.
 */
export function replacePolicy(
  current: readonly RoutePolicy[],
  before: RoutePolicy | undefined,
  after: RoutePolicy | undefined,
): RoutePolicy[] | undefined {
  const others = current.filter((policy) => before === undefined || !isSame(policy, before));
  if (before !== undefined && others.length === current.length) return undefined;
  if (after === undefined) return others;
  return others.some(({ path }) => path === after.path) ? undefined : [after, ...others];
}

/** The controls by the start of their field's pointer. The first match applies. */
const controls = Object.entries({
  path: 'path',
  allow: 'allow',
  deny: 'deny',
  teamOnly: 'enabled/teamOnly',
  'forwardAuth/path': 'authPath',
  'forwardAuth/copyHeaders': 'authHeaders',
  forwardAuth: 'authApp',
  redirect: 'redirectTo',
  'maintenance/body': 'maintenanceBody',
  'maintenance/contentType': 'maintenanceType',
  'maintenance/allow': 'maintenanceAllow',
});

/** Returns the control that a field error of the API is about. `header` is the name in the error's message, if it has one. */
export function controlOf(pointer: string, header: unknown, draft: PolicyDraft): string | undefined {
  const [, field = ''] = /^\/options\/policies\/0\/(.+)/.exec(pointer) ?? [];
  const [rule, key, part] = field.split('/');
  if (rule === 'basicAuth') return key && `${rule}/${key}/${part === 'name' ? 'name' : 'value'}`;
  if (rule !== 'requestHeaders' && rule !== 'responseHeaders')
    return controls.find(([start]) => field.startsWith(start))?.[1];
  const index = draft[rule].findIndex(({ name }) => name.trim() === (key ?? header));
  return index < 0 ? undefined : `${rule}/${index}/${key === undefined ? 'name' : 'value'}`;
}
