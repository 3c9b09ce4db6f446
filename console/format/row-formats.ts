/**
 * Converts between the cells of a row editor and the line that a form keeps for the row. `read` also accepts incomplete lines,
 * so that a saved draft comes back as it was typed. The form's own parser decides whether a line is valid.
 */

import { parseRoute } from '../../protocol/traffic/route-syntax.ts';
import { expressionOf, presetOf } from './schedule-preset.ts';

/** The text of each cell of a row. That of an unchecked checkbox is empty. */
export type Cells = Readonly<Record<string, string>>;

export interface RowFormat {
  read(line: string): Cells;
  write(cells: Cells): string;
}

/** Reads the named groups of a pattern that matches every line. */
const format = (pattern: RegExp, write: RowFormat['write']): RowFormat => ({
  read: (line) => Object.fromEntries(Object.entries(pattern.exec(line)?.groups ?? {}).filter(([, text]) => text)),
  write,
});

const after = (separator: string, text: string | undefined): string => (text ? separator + text : '');
const before = (text: string | undefined, separator: string): string => (text ? text + separator : '');
const commas = (text = ''): string => text.replaceAll(/\s*,\s*/g, ',');

export const single = format(/^(?<value>.*)$/s, ({ value = '' }) => value);

/** `NAME=VALUE`. With `isValueOptional`, an empty value is written without the separator. */
export const pair = (separator = '=', isValueOptional = false): RowFormat =>
  format(new RegExp(`^(?<name>[^${separator}]*)${separator}?(?<value>.*)$`, 's'), ({ name = '', value = '' }) =>
    isValueOptional ? name + after(separator, value) : name + separator + value,
  );

/** The short form of a route. An HTTP route has no `protocol`. */
export const route: RowFormat = {
  read(line): Cells {
    const parsed = parseRoute(line);
    if (parsed.ok) return Object.fromEntries(Object.entries(parsed.route).map(([key, value]) => [key, String(value)]));
    const [, protocol = '', name = '', path = '', targetPort = ''] =
      /^(?:(tcp|udp|tls)\/)?(?:([^/:]*)([^:]*):)?(.*)$/s.exec(line) ?? [];
    return { protocol, [protocol === 'tcp' || protocol === 'udp' ? 'port' : 'host']: name, path, targetPort };
  },
  write({ protocol = '', host = '', path = '', port, targetPort = '' }) {
    if (protocol === 'tls') return `tls/${host}:${targetPort}`;
    if (protocol !== '') return `${protocol}/${before(port, ':')}${targetPort}`;
    return before(host + path || port, ':') + targetPort;
  },
};

/** `APP=ROUTE`. */
export const stackRoute: RowFormat = {
  read(line) {
    const { name = '', value = '' } = pair().read(line);
    return { app: name, ...route.read(value) };
  },
  write: (cells) => `${cells.app ?? ''}=${route.write(cells)}`,
};

export const port = format(
  /^(?:(?:(?<address>[^:]*):)?(?<host>[^:]*):)?(?<container>.*?)(?:\/tcp|\/(?<protocol>udp))?$/s,
  ({ address, host = '', container = '', protocol }) =>
    `${address ? `${address}:${host}:` : before(host, ':')}${container}${after('/', protocol)}`,
);

/** A secret as a file, or as a variable if `as` is `env`. */
export const secret: RowFormat = {
  read(line) {
    const [name = '', ...options] = line.split(',');
    const cells = Object.fromEntries(options.map((option) => option.split(/=(.*)/s, 2)));
    return { name, as: 'env' in cells ? 'env' : '', ...cells };
  },
  write: ({ name = '', as, env = '', target, uid, gid, mode }) =>
    as === 'env'
      ? `${name},env=${env}`
      : name + after(',target=', target) + after(',uid=', uid) + after(',gid=', gid) + after(',mode=', mode),
};

export const scratch = format(
  /^(?:(?<name>[^/:]*):)?(?<target>.*?)(?::(?<readOnly>ro))?$/s,
  ({ name, target = '', readOnly }) => before(name, ':') + target + (readOnly ? ':ro' : ''),
);

export const network = format(
  /^(?<name>\S*)\s*(?<aliases>.*)$/s,
  ({ name = '', aliases }) => name + after(' ', aliases),
);

export const constraint: RowFormat = {
  read(line) {
    const [, label = line, op = '==', values = ''] =
      /^(.*?)\s+(in)\s+\(?(.*?)\)?$/s.exec(line) ?? /^(.*?)\s*(==|!=|>=|<=|>|<)\s*(.*)$/s.exec(line) ?? [];
    return { label, op, values };
  },
  write: ({ label = '', op = '==', values }) =>
    op === 'in' ? `${label} in (${commas(values)})` : label + op + commas(values),
};

/** `rule` is `with`, `apart` or `near`. A trailing `!` makes it required. */
export const affinity: RowFormat = {
  read(line) {
    const [, rule = 'with', app = line, must = ''] = /^(\w+)=(.*?)(!?)$/s.exec(line) ?? [];
    return { rule: rule + must, app };
  },
  write: ({ rule = 'with', app = '' }) => (rule.endsWith('!') ? `${rule.slice(0, -1)}=${app}!` : `${rule}=${app}`),
};

/** A host label, with the weight of one of its values or without. */
export const spread = format(
  /^(?<label>[^:]*)(?::(?<value>.*?)(?:=(?<weight>[^=]*))?)?$/s,
  ({ label = '', value = '', weight }) => label + after(':', value + after('=', weight)),
);

/** `all`, a number, or `device=ID[,ID]`. */
export const gpus: RowFormat = {
  read(line): Cells {
    if (line.startsWith('device=')) return { kind: 'devices', devices: line.slice('device='.length) };
    return line === 'all' ? { kind: 'all' } : { kind: 'count', count: line };
  },
  write: ({ kind = '', count, devices }) =>
    kind === 'devices' ? `device=${commas(devices)}` : kind === 'count' ? count || '1' : kind,
};

/** A security option. Only an AppArmor profile and an SELinux label have a `value`. */
export const securityOption: RowFormat = {
  read(line): Cells {
    const [, kind, value = ''] = /^(apparmor|label)[:=](.*)$/s.exec(line) ?? [];
    return kind ? { kind, value } : { kind: line.replace(/[:=]true$/, '').replace(':', '=') };
  },
  write: ({ kind = '', value = '' }) => (kind === 'apparmor' || kind === 'label' ? `${kind}=${value}` : kind),
};

/** A host path or device, its path in the container, and its options. */
export const hostMount = format(
  /^(?<source>[^:]*)(?::(?<target>\/[^:]*))?(?::(?<options>.*))?$/s,
  ({ source = '', target, options }) => source + after(':', target) + after(':', options),
);

export const ulimit = format(
  /^(?<name>[^=]*)=?(?<soft>[^:]*):?(?<hard>.*)$/s,
  ({ name = '', soft = '', hard }) => `${name}=${soft}${after(':', hard)}`,
);

export const extraHost = format(
  /^(?<name>[^:=]*)[:=]?(?<value>.*)$/s,
  ({ name = '', value = '' }) => `${name}:${value}`,
);

/** The size has its own cell. The rarely used mount options stay together. */
export const tmpfs: RowFormat = {
  read(line) {
    const { name: target = '', value = '' } = pair(':').read(line);
    const options = value.split(',');
    const size = options.find((option) => option.startsWith('size='));
    return { target, size: size?.slice(5) ?? '', options: options.filter((option) => option !== size).join() };
  },
  write: ({ target = '', size, options }) =>
    target + after(':', [after('size=', size), commas(options)].filter(Boolean).join()),
};

/** An entry of an egress allow-list: `ADDRESS[/BITS][:PORTS][/tcp|/udp]`. */
export const destination = format(
  /^(?<range>.*?)(?::(?<ports>[^/]*))?(?:\/(?<protocol>tcp|udp))?$/s,
  ({ range = '', ports, protocol }) => range + after(':', ports) + after('/', protocol),
);

/** `PORT[/PATH]`. */
export const portAndPath = format(
  /^(?<port>[^/]*)(?<path>.*)$/s,
  ({ port = '', path }) => port + after('/', path?.replace(/^\//, '')),
);

/** `HOST:/PATH`. The host may be an IPv6 address. */
export const hostAndPath = format(/^(?<host>[^/]*):(?<path>.*)$/s, ({ host = '', path = '' }) => `${host}:${path}`);

/** A schedule of an autoscaler. One that repeats by day of the week has `days` and `time` instead of `cron`. */
export const scaleSchedule: RowFormat = {
  read(line) {
    const [cron = '', ...options] = line.split(/,\s*(?=\w+=)/);
    const preset = presetOf(cron);
    const isWeekly = preset?.every === 'day' || preset?.every === 'week';
    const start = isWeekly ? { days: preset.on, time: preset.time } : { days: 'cron' };
    return { cron, ...start, ...Object.fromEntries(options.map((option) => option.split('='))) };
  },
  write({ cron = '', days = '', time = '', duration, min, timezone }) {
    const start = days === 'cron' ? cron : time && expressionOf({ every: days ? 'week' : 'day', time, on: days });
    return start + after(',duration=', duration) + after(',min=', min) + after(',timezone=', timezone);
  },
};

/** The address of a restic repository: `s3:URL/BUCKET[/PREFIX]`, or with a `type`, `sftp:USER@HOST:PATH` or `sftp://USER@HOST:PORT/PATH`. */
export const backupAddress: RowFormat = {
  read: (line) => ({
    ...(
      /^s3:(?<endpoint>(?:\w+:\/\/)?[^/]*)\/?(?<bucket>[^/]*)\/?(?<prefix>.*)$/.exec(line) ??
      /^(?<type>sftp):(?:\/\/)?(?<user>[^@]*)@(?<host>\[.*\]|[^:]*):(?:(?<port>\d+)\/)?(?<path>.*)$/.exec(line)
    )?.groups,
  }),
  write({ type, endpoint = '', bucket = '', prefix, user = '', host = '', port, path = '' }) {
    if (type) return port ? `sftp://${user}@${host}:${port}/${path}` : `sftp:${user}@${host}:${path}`;
    return `s3:${/^https?:/.test(endpoint) ? '' : 'https://'}${endpoint.replace(/\/$/, '')}/${bucket}${after('/', prefix)}`;
  },
};
