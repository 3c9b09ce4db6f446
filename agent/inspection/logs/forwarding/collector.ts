import { ShoalError } from '../../../../protocol/errors.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { ForwardedLine } from '../core/forwarded-line.ts';

/** The address and connection settings of a log collector. */
export interface CollectorTarget {
  /** `syslog+tcp://`, `syslog+tls://`, `http://` or `https://`. */
  readonly url: string;
  readonly header?: { readonly name: string; readonly value: string };
  readonly caPem?: string;
  /** Whether to verify the collector's TLS certificate. */
  readonly verify: boolean;
}

/** A client for one collector. It connects when the first lines are sent. */
export interface Collector {
  /**
   * Resolves when the collector has accepted the lines. Syslog has no acknowledgements, so there it resolves once they are written.
   *
   * @throws ShoalError upstream-unavailable, upstream-denied
   */
  send(lines: readonly ForwardedLine[], signal: AbortSignal): Promise<void>;
  close(): void;
}

/** Creates clients for collectors. */
export interface Collectors {
  open(target: CollectorTarget): Collector;
}

/** Creates the error for a failed delivery. It names only the host, because the path or query of the URL may contain a secret. */
export const collectorUnavailable = (url: string, reason: Message): ShoalError =>
  new ShoalError('upstream-unavailable', msg('logs.collector-unavailable', { host: new URL(url).host, reason }));
