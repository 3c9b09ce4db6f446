/** Role checks, as typed in the CLI's flags, in spec files and in Compose files. */

import { isRoleName } from '../foundation/names.ts';
import {
  duration,
  integer,
  isMapping,
  like,
  type Reader,
  textOf,
  withoutUndefined,
} from '../foundation/setting-reader.ts';
import { type Message, msg } from '../messages/message.ts';
import type { RoleSpec } from '../schemas/workloads/version.ts';

export const roleCheckKinds = ['http', 'tcp', 'command'] as const;
const SETTINGS = [...roleCheckKinds, 'shared', 'default', 'interval', 'timeout', 'retries'];

export type ReadRole =
  | { readonly ok: true; readonly role: RoleSpec }
  /** `setting` is absent if the error is in the role as a whole. */
  | { readonly ok: false; readonly setting?: string; readonly message: Message };

const port = integer(1, 65_535);
const http = like('8008/primary', (text) => {
  const [, digits = '', path] = /^(\d+)(\/[\x21-\x7e]*)?$/.exec(text) ?? [];
  const number = port.parse(digits);
  return number === undefined ? undefined : { port: number, ...(path && { path }) };
});
const flag = like('true', (text) => {
  if (text === 'true') return true;
  return text === 'false' ? false : undefined;
});
/** As in Compose's `healthcheck.test`, a string is a shell command. */
const shell = like('test -e /run/primary', (text) => (text.trim() === '' ? undefined : ['/bin/sh', '-c', text]));

/** Reads a role from its name and a mapping such as `{ http: '8008/replica', shared: true }`. */
export function readRole(name: string, settings: unknown): ReadRole {
  if (!isRoleName(name)) return { ok: false, message: msg('roles.name-invalid', { name }) };
  if (!isMapping(settings)) return { ok: false, message: msg('roles.one-check') };
  const unknown = Object.keys(settings).find((key) => !SETTINGS.includes(key));
  if (unknown !== undefined)
    return {
      ok: false,
      setting: unknown,
      message: msg('roles.setting-unknown', { setting: unknown, known: SETTINGS }),
    };
  if (roleCheckKinds.filter((kind) => settings[kind] !== undefined).length !== 1)
    return { ok: false, message: msg('roles.one-check') };
  const errors: ReadRole[] = [];
  const read = <T>(setting: string, { parse, invalid }: Reader<T>): T | undefined => {
    if (settings[setting] === undefined) return undefined;
    const text = textOf(settings[setting]);
    const value = text === undefined ? undefined : parse(text);
    if (value === undefined)
      errors.push({ ok: false, setting, message: text === undefined ? msg('mapping.expected-text') : invalid(text) });
    return value;
  };
  const { command } = settings;
  const isList = Array.isArray(command) && command.length > 0 && command.every((word) => typeof word !== 'object');
  const tcpPort = read('tcp', port);
  const fields = withoutUndefined({
    http: read('http', http),
    tcp: tcpPort === undefined ? undefined : { port: tcpPort },
    command: isList ? command.map(String) : read('command', shell),
    shared: read('shared', flag) || undefined,
    default: read('default', flag) || undefined,
    intervalMs: read('interval', duration),
    timeoutMs: read('timeout', duration),
    retries: read('retries', integer(1, 100)),
  });
  return errors[0] ?? { ok: true, role: { name, ...fields } };
}

/** Reads `NAME=http:PORT/PATH`, `NAME=tcp:PORT` or `NAME=command:SHELL-COMMAND`. */
export function readRoleFlag(text: string): ReadRole {
  const [, name, kind, value] = /^([^=]+)=(http|tcp|command):(.*)$/s.exec(text) ?? [];
  return name === undefined || kind === undefined
    ? { ok: false, message: msg('roles.flag-invalid', { text }) }
    : readRole(name, { [kind]: value });
}
