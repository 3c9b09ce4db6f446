import type { AutoscaleMetric, AutoscalePolicy, AutoscaleSchedule } from '../schemas/stacks/autoscale.ts';
import {
  formatBytes,
  formatCores,
  parseBytes,
  parseCores,
  parseDuration,
  writeBytes,
  writeCores,
  writeDuration,
} from '../units.ts';

/* Converts an autoscaling policy from and to the form that users write in flags, YAML files and the console. */

const autoscaleMetrics: readonly AutoscaleMetric[] = [
  'cpuPercent',
  'cpuMilli',
  'memoryPercent',
  'memoryBytes',
  'requestsPerSecond',
];

/** An example of each setting, for help and error texts. */
export const autoscaleExamples = {
  min: '2',
  max: '10',
  cpu: '70% or 0.5',
  memory: '80% or 200m',
  rps: '100',
  scaleUpWindow: '30s',
  scaleDownWindow: '5m',
  schedules: '0 8 * * 1-5,duration=12h,min=5,timezone=Europe/Berlin',
} as const;
export type AutoscaleSetting = keyof typeof autoscaleExamples;

/** A policy as text. An empty text means that the setting is not set. */
export type AutoscaleSettings = Readonly<Record<Exclude<AutoscaleSetting, 'schedules'>, string>> & {
  readonly schedules: readonly string[];
};

type Fields = Readonly<Record<string, unknown>>;
/** Returns the API fields that a setting stands for. A field is undefined if the text is invalid. */
type Reader = (text: string) => Fields;

const numberOf = (text: string): number | undefined => (/^\d+(\.\d+)?$/.test(text) ? Number(text) : undefined);
const percentOr =
  (percentField: string, read: Reader): Reader =>
  (text) =>
    text.endsWith('%') ? { [percentField]: numberOf(text.slice(0, -1)) } : read(text);

const policyReaders = new Map<string, Reader>([
  ['min', (text) => ({ min: numberOf(text) })],
  ['max', (text) => ({ max: numberOf(text) })],
  ['cpu', percentOr('cpuPercent', (text) => ({ cpuMilli: parseCores(text) }))],
  // A bare number is more likely a percentage without its sign than a few bytes.
  ['memory', percentOr('memoryPercent', (text) => ({ memoryBytes: numberOf(text) ? undefined : parseBytes(text) }))],
  ['rps', (text) => ({ requestsPerSecond: numberOf(text) })],
  ['scaleUpWindow', (text) => ({ scaleUpWindowMs: parseDuration(text) })],
  ['scaleDownWindow', (text) => ({ scaleDownWindowMs: parseDuration(text) })],
]);

const scheduleReaders = new Map<string, Reader>([
  ['min', (text) => ({ min: numberOf(text) })],
  ['duration', (text) => ({ durationMs: parseDuration(text) })],
  ['timezone', (text) => ({ timeZone: text })],
]);

const isMapping = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Applies the readers. Other keys are left for the API's schema to validate. */
function expand(input: Fields, readers: ReadonlyMap<string, Reader>) {
  const read = Object.entries(input).flatMap(([key, value]) => {
    if (value === '' || value === undefined) return [];
    return { key, fields: readers.get(key)?.(String(value).trim()) ?? { [key]: value } };
  });
  return {
    fields: Object.fromEntries(read.flatMap(({ fields }) => Object.entries(fields))),
    invalid: read.filter(({ fields }) => Object.values(fields).includes(undefined)).map(({ key }) => key),
  };
}

/** Reads a mapping, or `CRON,KEY=VALUE,...`. The cron expression may contain commas itself. */
function readSchedule(entry: unknown): Fields | undefined {
  const [cron, ...options] = typeof entry === 'string' ? entry.split(/,\s*(?=\w+=)/) : [];
  const input: unknown = cron ? { cron, ...Object.fromEntries(options.map((pair) => pair.split('='))) } : entry;
  if (!isMapping(input)) return undefined;
  const { fields, invalid } = expand(input, scheduleReaders);
  return invalid.length === 0 && ['cron', 'durationMs', 'min'].every((key) => key in fields) ? fields : undefined;
}

/**
 * Expands settings such as `cpu: 70%` and `scaleDownWindow: 5m` to the fields of the API, which are accepted too. Only the
 * syntax is checked. The policy is usable if `invalid` is empty.
 */
export function readAutoscale({ schedules = [], ...input }: Fields): {
  readonly policy: AutoscalePolicy;
  readonly invalid: readonly AutoscaleSetting[];
} {
  const { fields, invalid } = expand(input, policyReaders);
  const entries = Array.isArray(schedules) ? schedules.map(readSchedule) : [undefined];
  return {
    policy: { ...fields, ...(entries.length === 0 ? {} : { schedules: entries }) } as AutoscalePolicy,
    invalid: [...invalid, ...(entries.includes(undefined) ? ['schedules'] : [])] as AutoscaleSetting[],
  };
}

const writeSchedule = ({ cron, durationMs, min, timeZone }: AutoscaleSchedule): string =>
  `${cron},duration=${writeDuration(durationMs)},min=${min}${timeZone === undefined ? '' : `,timezone=${timeZone}`}`;

/** Writes a policy so that `readAutoscale` reads it back. */
export function writeAutoscale(policy: Partial<AutoscalePolicy> = {}): AutoscaleSettings {
  const text = (value: number | undefined, write: (value: number) => string = String) =>
    value === undefined ? '' : write(value);
  const percent = (value: number) => `${value}%`;
  return {
    min: text(policy.min),
    max: text(policy.max),
    cpu: text(policy.cpuPercent, percent) || text(policy.cpuMilli, writeCores),
    memory:
      text(policy.memoryPercent, percent) ||
      text(policy.memoryBytes, (bytes) => writeBytes(bytes).replace(/\d$/, '$&b')),
    rps: text(policy.requestsPerSecond),
    scaleUpWindow: text(policy.scaleUpWindowMs, writeDuration),
    scaleDownWindow: text(policy.scaleDownWindowMs, writeDuration),
    schedules: (policy.schedules ?? []).map(writeSchedule),
  };
}

/** Returns the targets of a policy. */
export const targetsOf = (policy: AutoscalePolicy): { readonly metric: AutoscaleMetric; readonly target: number }[] =>
  autoscaleMetrics.flatMap((metric) => {
    const target = policy[metric];
    return target === undefined ? [] : { metric, target };
  });

export function settingOf(metric: AutoscaleMetric): 'cpu' | 'memory' | 'rps' {
  if (metric === 'requestsPerSecond') return 'rps';
  return metric.startsWith('cpu') ? 'cpu' : 'memory';
}

/** Formats the value of a metric for display. */
export function formatMetric(metric: AutoscaleMetric, value: number): string {
  if (metric === 'cpuMilli') return formatCores(value);
  if (metric === 'memoryBytes') return formatBytes(Math.round(value));
  return metric === 'requestsPerSecond' ? String(Number(value.toFixed(2))) : `${Math.round(value)}%`;
}

/** The target of a policy that has neither a target nor a schedule. It is the default of `kubectl autoscale`. */
export const DEFAULT_CPU_PERCENT = 80;
