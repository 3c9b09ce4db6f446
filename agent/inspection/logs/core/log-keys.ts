import type { LogPositions, LogScope } from '../../../../protocol/schemas/inspection/logs.ts';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';

/** An app has three logs on a host: its `output` from Docker, the lines of its other `sources`, and its `removed` containers. */
export type LogKind = 'output' | 'sources' | 'removed';

interface AppName {
  /** The ID of the stack, so that its logs survive a rename. */
  readonly stack: string;
  readonly app: string;
}

/** Names the access log of an app. A later app with the same name has another uid, and therefore other logs. */
export const logKeyOf = (appUid: string): string => hashHex(appUid);

/** Returns how the history keys of an app start. Without a uid, that covers all apps that have had the name. */
export const keyPrefixOf = ({ stack, app, appUid }: AppName & Pick<LogScope, 'appUid'>): string =>
  `${hashHex(`${stack}/${app}`)}-${appUid === undefined ? '' : `${logKeyOf(appUid)}-`}`;

export const historyKeyOf = (app: AppName & { readonly appUid: string }, kind: LogKind): string =>
  `${keyPrefixOf(app)}${kind[0]}`;

export const isKind = (key: string, kind: LogKind): boolean => key.endsWith(`-${kind[0]}`);

/** The two streams are each ordered only within themselves, so one can be behind the other. It is never this far behind. */
const STREAM_LAG_MS = 60_000;

/** Returns the time from which Docker's log has all lines after the positions, or undefined if there are none. */
export function resumeTimeOf({ stdout = '', stderr = '' }: LogPositions): string | undefined {
  const [older, newer] = stdout < stderr ? [stdout, stderr] : [stderr, stdout];
  if (newer === '') return undefined;
  const earliest = new Date(Date.parse(newer) - STREAM_LAG_MS).toISOString().replace('Z', '000000Z');
  return later(older, earliest);
}

/** Returns the later of two times with nanoseconds. A time that is not known is empty. */
export const later = (a = '', b = ''): string => (compareText(a, b) > 0 ? a : b);
