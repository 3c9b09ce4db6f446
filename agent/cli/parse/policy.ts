import { withoutUndefined } from '../../../protocol/foundation/setting-reader.ts';
import { formatMessage } from '../../../protocol/messages/message.ts';
import type { BasicAuthUser, RoutePolicy } from '../../../protocol/schemas/traffic/route-policy.ts';
import { isEmptyPolicy, policyRules, readPolicy, writePolicy } from '../../../protocol/traffic/policy-settings.ts';
import { policyPathOf } from '../../../protocol/traffic/route-policies.ts';
import { usageError } from '../cli-error.ts';
import { flagName } from './route.ts';

/** The entries to add to a list. `false`, alone or as the first item, clears the list. */
export type ListFlag = readonly (string | false)[] | false;

const valueFlags = [
  'forwardAuth',
  'teamOnly',
  'rateLimit',
  'rateBurst',
  'redirectTo',
  'redirectStatus',
  'compress',
  'maintenance',
  'maintenanceType',
] as const;
const listFlags = [
  'allow',
  'deny',
  'basicAuth',
  'forwardAuthHeader',
  'requestHeader',
  'responseHeader',
  'maintenanceAllow',
] as const;
export const ruleFlagNames = [...valueFlags, ...listFlags, 'remove'] as const;

export type RuleFlags = Readonly<
  Partial<
    Record<(typeof valueFlags)[number], string | boolean> &
      Record<(typeof listFlags)[number], ListFlag> & { remove: readonly string[] }
  >
>;

/** The policy to change, and what the command has read from prompts and files. */
interface Input {
  readonly path: string | undefined;
  readonly users: readonly BasicAuthUser[];
  readonly page: string | undefined;
}

const flagOf = (setting: string): string => flagName(setting.replace(/Headers$/, 'Header').replace(/Body$/, 'File'));
const added = (flag: ListFlag | undefined): string[] => (flag || []).filter((text) => text !== false);
const isCleared = (flag: ListFlag | undefined): boolean => flag === false || flag?.[0] === false;

function parseHeader(flag: string, text: string): readonly [string, string] {
  const [, name, value = ''] = /^([^:]+):(.*)$/s.exec(text) ?? [];
  if (name === undefined) throw usageError(`${flagName(flag)}: write NAME:VALUE, such as 'X-Frame-Options: DENY'`);
  return [name.trim(), value.trim()];
}

/** Returns the lists of a policy with the entries of the flags added and removed. An empty list is undefined. */
function changedLists(old: ReturnType<typeof writePolicy>, flags: RuleFlags, users: readonly BasicAuthUser[]) {
  const unmatched = new Set(flags.remove);
  function change<T>(
    flag: (typeof listFlags)[number],
    before: readonly T[] = [],
    more: T[],
    nameOf: (entry: T) => string,
  ) {
    const keyOf = (name: string) => (flag === 'basicAuth' ? name : name.toLowerCase());
    const kept = before.filter((entry) => {
      const removal = flags.remove?.find((name) => keyOf(name) === keyOf(nameOf(entry)));
      if (removal !== undefined) unmatched.delete(removal);
      return removal === undefined && !isCleared(flags[flag]);
    });
    const entries = [...new Map([...kept, ...more].map((entry) => [keyOf(nameOf(entry)), entry])).values()];
    const isOpened = entries.length === 0 && before.length > 0 && (flag === 'allow' || flag === 'basicAuth');
    if (isOpened && !isCleared(flags[flag]))
      throw usageError(
        `--remove would leave ${flagName(flag)} empty, which admits everyone`,
        `if you want that, use --no-${flagName(flag).slice(2)}`,
      );
    return entries.length === 0 ? undefined : entries;
  }
  const texts = (flag: (typeof listFlags)[number], before: readonly string[] | undefined) =>
    change(flag, before, added(flags[flag]), String);
  const headers = (flag: 'requestHeader' | 'responseHeader', before: Readonly<Record<string, string>> = {}) => {
    const more = added(flags[flag]).map((text) => parseHeader(flag, text));
    return Object.fromEntries(change(flag, Object.entries(before), more, ([name]) => name) ?? []);
  };
  const lists = {
    allow: texts('allow', old.allow),
    deny: texts('deny', old.deny),
    basicAuth: change('basicAuth', old.basicAuth, [...users], ({ name }) => name),
    forwardAuthHeaders: texts('forwardAuthHeader', old.forwardAuthHeaders),
    requestHeaders: headers('requestHeader', old.requestHeaders),
    responseHeaders: headers('responseHeader', old.responseHeaders),
    maintenanceAllow: texts('maintenanceAllow', old.maintenanceAllow),
  };
  for (const entry of unmatched)
    throw usageError(`--remove: the policy has no address, user or header '${entry}'`, 'shoal route show ROUTE');
  return lists;
}

/** Returns a route's policies with the one for `path` changed. It is dropped if no rule is left. */
export function applyPolicyFlags(
  policies: readonly RoutePolicy[],
  flags: RuleFlags,
  { path, users, page }: Input,
): RoutePolicy[] {
  const before = policies.find((each) => policyPathOf(each) === policyPathOf({ path: path ?? '' }));
  const old = writePolicy(before ?? {});
  const { policy, errors } = readPolicy({
    ...old,
    ...withoutUndefined({
      ...Object.fromEntries(valueFlags.map((name) => [name, flags[name]])),
      path,
      maintenanceBody: page,
    }),
    ...changedLists(old, flags, users),
  });
  for (const { setting = '', message } of errors) {
    const rule = Object.keys(policyRules).find((name) => name === message.params.rule);
    if (rule !== undefined) throw usageError(`${flagOf(setting)} needs ${flagOf(rule)}`);
    throw usageError(`${setting === 'path' ? 'the path of the policy' : flagOf(setting)}: ${formatMessage(message)}`);
  }
  if (before === undefined && isEmptyPolicy(policy) && policies.length > 0)
    throw usageError(
      `the route has no policy for ${path ?? 'the whole route'}, only for ${policies.map((each) => each.path ?? '/').join(', ')}`,
      'give the path of the policy that you want to change',
    );
  return [...policies.filter((each) => each !== before), ...(isEmptyPolicy(policy) ? [] : [policy])];
}
