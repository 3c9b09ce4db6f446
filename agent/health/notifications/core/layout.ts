import type { Notification } from './incidents.ts';

const TITLE_LENGTH_MAX = 160;
const TRUNCATED = '… (truncated)';

/** Tells the reader which mesh a message is from. */
export interface Origin {
  /** The console's name if the mesh has one, and else the id of the mesh. */
  readonly mesh: string;
  readonly consoleUrl: string | undefined;
}

/** What a service accepts as text. */
export interface TextRules {
  readonly max: number;
  /** Returns the size of a text in the unit of `max`. The default is UTF-16 code units. */
  readonly sizeOf?: (text: string) => number;
  /** Makes one character harmless. */
  readonly escape?: (character: string) => string;
}

/** An app's output must not start a line of its own, or reverse the text around it. */
const oneLine = (text: string): string =>
  text
    .toWellFormed()
    .replace(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]+/gu, ' ')
    .trim();

/** Returns the first line of a message, which is also the subject of an e-mail. */
export function headlineOf({ title, state }: Notification, { mesh }: Origin): string {
  const prefix = state === 'resolved' && !/^resolved/i.test(title) ? 'Resolved: ' : '';
  const characters = [...oneLine(title)];
  const rest = characters.length > TITLE_LENGTH_MAX ? '…' : '';
  return `[${mesh}] ${prefix}${characters.slice(0, TITLE_LENGTH_MAX).join('')}${rest}`;
}

/**
 * Lays out a message as escaped plain text that fits the rules, and says so if it was cut. The list of incidents comes last, so that
 * it is cut first. The link is always kept.
 */
export function textOf(notification: Notification, origin: Origin, rules: TextRules, hasHeadline = true): string {
  const { max, sizeOf = (text) => text.length, escape: escaped = (character) => character } = rules;
  const lines = [
    ...(hasHeadline ? [headlineOf(notification, origin)] : []),
    ...notification.notes.map(oneLine),
    ...notification.incidents.map(
      ({ kind, message }) =>
        `• ${kind}: ${message
          .split(/\n+(?:> )?/)
          .map(oneLine)
          .join(' | ')}`,
    ),
  ];
  const link = origin.consoleUrl === undefined ? '' : `\n${origin.consoleUrl}`;
  let text = '';
  let room = max - sizeOf(TRUNCATED + link);
  for (const character of lines.join('\n')) {
    const next = escaped(character);
    room -= sizeOf(next);
    if (room < 0) return text + TRUNCATED + link;
    text += next;
  }
  return text + link;
}

/** Lays out a message as an e-mail, in paragraphs. Each problem has a link to itself in the console. */
export function mailTextOf(notification: Notification, { mesh, consoleUrl }: Origin): string {
  const { state, title, notes, incidents } = notification;
  const isResolved = state === 'resolved';
  const [first, ...others] = incidents.map(({ id, kind, message }) => {
    const [headline = '', ...rest] = message.split('\n').map(oneLine);
    // The advice for a problem that has ended would be wrong.
    if (isResolved) return `Ended: ${headline} (${kind})`;
    const link = consoleUrl && `\n\nOpen the problem: ${consoleUrl}/#/?problem=${encodeURIComponent(id)}`;
    return [`${headline} (${kind})`, ...rest].join('\n') + (link ?? '');
  });
  // The title of a single problem only repeats its first line. That of an outage sums up the notes.
  const isSummary = others.length > 0 || isResolved || notes.length > 1;
  const paragraphs = isSummary ? [oneLine(title), ...notes.map(oneLine), first] : [first, ...notes.map(oneLine)];
  const signature = [`Sent by Shoal for ${mesh}.`, consoleUrl].filter(Boolean).join('\n');
  return [...paragraphs, ...others, signature].filter(Boolean).join('\n\n');
}
