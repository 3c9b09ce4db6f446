import { accessLogText } from '../../../../protocol/inspection/access-log-text.ts';
import { NOTICE_SOURCE, SYSLOG_SOURCE } from '../../../../protocol/inspection/log-sources.ts';
import type { AccessLogLine } from '../../../../protocol/schemas/inspection/access-log.ts';
import { severityOf } from './syslog-lines.ts';

/** A log line with its origin, as it is stored in the spool and sent to a collector. */
export type ForwardedLine = ContainerLine | AccessLine;

/** A request to a route of the app. `host` is the host of the proxy. */
interface AccessLine extends Pick<ContainerLine, 'at' | 'host' | 'stack' | 'app' | 'text'> {
  readonly stream: 'access';
  /** The container that answered. */
  readonly container?: string;
  /** Absent if the line reports dropped lines. */
  readonly request?: Omit<AccessLogLine, 'type' | 'at' | 'hostName' | 'container'>;
}

export interface ContainerLine {
  /** When Docker received the line, in RFC 3339 UTC with nanoseconds. */
  readonly at: string;
  readonly host: string;
  readonly stack: string;
  readonly app: string;
  readonly replica: number;
  readonly version: number;
  readonly container: string;
  readonly containerId: string;
  readonly stream: 'stdout' | 'stderr';
  /** The path of a log file, or `syslog`. */
  readonly source?: string;
  readonly text: string;
  readonly isCut?: boolean;
}

/** The origin of the line that reports lost lines. */
export const LOSS_ORIGIN = { stack: 'shoal', app: 'log-forward' };

/** The facility `user`, and the severities: RFC 5424, 6.2.1. */
const FACILITY = 1;
const WARNING = 4;
const INFORMATIONAL = 6;
/** Shoal has no enterprise number of its own, so it uses the one that RFC 5612 reserves for documentation. */
const DATA_ID = 'shoal@32473';
const encoder = new TextEncoder();

/** Formats a line as an RFC 5424 message. The timestamp is truncated to microseconds, the most that the format allows. */
export function syslogMessage(line: ForwardedLine): string {
  const { at, host, stack, app, container = '', stream, text } = line;
  const time = at.replace(/(\.\d{6})\d+Z$/, '$1Z');
  const data =
    line.stream === 'access'
      ? { stack, app, container, stream }
      : { stack, app, replica: line.replica, version: line.version, container, containerId: line.containerId, stream };
  const source = line.stream === 'access' ? undefined : line.source;
  const parameters = Object.entries({ ...data, ...(source && { source }) }).map(
    ([name, value]) => `${name}="${escaped(String(value))}"`,
  );
  const head = `<${FACILITY * 8 + severityOfLine(line)}>1 ${time} ${header(host, 255)} ${header(`${stack}/${app}`, 48)} ${header(container, 128)} -`;
  return `${head} [${DATA_ID} ${parameters.join(' ')}] ${text}`;
}

/** Standard error is informational too, because many programs write their whole log to it. */
function severityOfLine(line: ForwardedLine): number {
  const source = line.stream === 'access' ? undefined : line.source;
  if (source === NOTICE_SOURCE) return WARNING;
  return (source === SYSLOG_SOURCE ? severityOf(line.text) : undefined) ?? INFORMATIONAL;
}

/** Prefixes a message with its length in bytes (octet counting: RFC 6587, 3.4.1 and RFC 5425, 4.3). */
export const octetCounted = (message: string): string => `${encoder.encode(message).length} ${message}`;

/** Converts text to a valid header field: printable ASCII without spaces, and never empty. */
const header = (text: string, length: number): string => text.replace(/[^!-~]/g, '_').slice(0, length) || '-';

const escaped = (value: string): string => value.replace(/["\\\]]/g, '\\$&');

/** Creates the line that reports to the collector how many lines were dropped. */
export function lossLine(host: string, count: number, at: string): ForwardedLine {
  const text = `${count} log lines from this host were dropped because the collector did not accept them in time`;
  const origin = { ...LOSS_ORIGIN, replica: 0, version: 0, container: 'shoal', containerId: '-' };
  return { at, host, ...origin, stream: 'stderr', source: NOTICE_SOURCE, text };
}

/** Converts a line of an app's access log. */
export function forwardedAccessLine(
  line: AccessLogLine,
  { stack, app }: Pick<AccessLine, 'stack' | 'app'>,
): AccessLine {
  const { type: _, at, hostName: host, container, ...request } = line;
  return {
    at,
    host,
    stack,
    app,
    ...(container && { container }),
    stream: 'access',
    text: accessLogText(line),
    request,
  };
}
