/** A longer message to `/dev/log` is truncated. */
export const SYSLOG_MESSAGE_BYTES = 8_192;

export interface SyslogLine {
  readonly text: string;
  readonly isCut: boolean;
}

/** The names from RFC 5424, 6.2.1, as `logger` knows them. */
const SEVERITIES = 'emerg alert crit err warning notice info debug'.split(' ');
/** The priority, and the time that syslog(3) adds in the app's time zone: RFC 3164, 4.1. */
const HEADER = /^<(\d{1,3})>(?:[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d )?/;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Returns the severity with which a message was sent. The further lines of a message have none. */
export function severityOf(text: string): number | undefined {
  const severity = SEVERITIES.findIndex((name) => text.startsWith(`${name} `));
  return severity === -1 ? undefined : severity;
}

/**
 * Converts a line of the relay's output to `SEVERITY PROGRAM: TEXT`. A truncated message has no line ending there, so the next
 * message follows on its line.
 */
export function parseSyslogLine(line: string): SyslogLine[] {
  const bytes = encoder.encode(line);
  const lines: SyslogLine[] = [];
  for (let at = 0; at < bytes.length; at += SYSLOG_MESSAGE_BYTES) {
    const part = bytes.subarray(at, at + SYSLOG_MESSAGE_BYTES);
    const text = decoder.decode(part);
    const [header = '', priority] = HEADER.exec(text) ?? [];
    const severity = priority === undefined ? '' : `${SEVERITIES[Number(priority) % 8]} `;
    lines.push({ text: severity + text.slice(header.length), isCut: part.length === SYSLOG_MESSAGE_BYTES });
  }
  return lines;
}
