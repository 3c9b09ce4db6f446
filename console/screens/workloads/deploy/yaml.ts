import { isNode, LineCounter, parse, parseDocument, stringify, YAMLError } from 'yaml';
import { readAutoscale } from '../../../../protocol/stacks/autoscale-settings.ts';
import { parseBytes, parseCores, parseDurationOrSeconds } from '../../../../protocol/units.ts';
import { expandShorthands } from '../../../../protocol/workloads/spec-shorthands.ts';

/** The parsed value, or a description of the error. */
export type Parsed = { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly detail: string };

/** A YAML syntax error and its position. */
type YamlSyntaxError = { readonly why: string; readonly line: number; readonly column: number };

/** Aliases are disabled, because they can expand a short text into a huge document. */
const ALIASES_MAX = 0;

/** Passes an unparsable value through unchanged, so that schema validation reports it with its pointer. */
const orAsWritten = (read: (text: string) => number | undefined) => (text: string) => read(text) ?? text;
const readers = {
  memory: orAsWritten(parseBytes),
  memoryReservation: orAsWritten(parseBytes),
  cpu: orAsWritten(parseCores),
  cpuReservation: orAsWritten(parseCores),
  shmSize: orAsWritten(parseBytes),
  stopGrace: orAsWritten(parseDurationOrSeconds),
  timeout: orAsWritten(parseDurationOrSeconds),
};

/** Parses a deployment request, or the flat format of `shoal deploy -f`: spec fields next to `replicas`, `cluster` and `routes`. */
export function parseYaml(text: string, describe: (error: YamlSyntaxError) => string = ({ why }) => why): Parsed {
  let document: unknown;
  try {
    document = parse(text, { maxAliasCount: ALIASES_MAX, prettyErrors: true }) ?? {};
  } catch (error) {
    return { ok: false, detail: error instanceof YAMLError ? describe(errorOf(error)) : String(error) };
  }
  if (!isMapping(document)) return { ok: true, value: document };
  const { mode, replicas, cluster, routes, autoscale, ...rest } = document;
  const { schedule, timeZone, overlap, suspended, history, ...fields } = rest;
  const cron = { schedule, timeZone, overlap, suspended, history };
  // A setting that cannot be read stays as it was written, so that schema validation reports it.
  const scaling = isMapping(autoscale) ? readAutoscale(autoscale) : undefined;
  const request: Readonly<Record<string, unknown>> = {
    ...('spec' in document ? document : { mode, replicas, cluster, ...cron, spec: fields, routes }),
    ...(autoscale === undefined ? {} : { autoscale: scaling?.invalid.length === 0 ? scaling.policy : autoscale }),
  };
  if (!isMapping(request.spec)) return { ok: true, value: request };
  const read = expandShorthands(request.spec, readers);
  return read.ok ? { ok: true, value: { ...request, spec: read.spec } } : read;
}

function errorOf({ message, linePos }: YAMLError): YamlSyntaxError {
  const [why = message] = message.split(/ at line \d+, column \d+:/, 1);
  const [{ line, col: column }] = linePos ?? [{ line: 1, col: 1 }];
  return { why, line, column };
}

const isMapping = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const writeYaml = (value: unknown): string => stringify(value, { lineWidth: 0 });

/** Finds the line of each error by its JSON pointer. An error about something that the text lacks has no line. */
export function marksAt(text: string, errors: ReadonlyMap<string, string>) {
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { lineCounter });
  return [...errors].flatMap(([pointer, message]) => {
    const path = (document.has('spec') ? pointer : pointer.replace(/^\/spec/, '')).split('/').slice(1);
    const node = path.length === 0 ? undefined : document.getIn(path, true);
    if (!isNode(node) || !node.range) return [];
    return { line: lineCounter.linePos(node.range[0]).line, level: 'error' as const, text: message };
  });
}
