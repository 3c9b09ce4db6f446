import type { Message } from '../../../protocol/messages/message.ts';
import type { ListeningPorts } from '../../../protocol/schemas/traffic/route-health.ts';
import type { UserDestination } from '../../foundation/access/destination.ts';

/** The container port to probe and, for HTTP, the response to expect. */
export type ProbeTarget =
  | { readonly kind: 'tcp'; readonly address: string; readonly port: number }
  | {
      readonly kind: 'http';
      readonly address: string;
      readonly port: number;
      readonly path: string;
      /** The Host header. Default: the address. */
      readonly host: string | undefined;
      readonly isExpectedStatus: (status: number) => boolean;
      /** Text that must occur in the first {@link PROBE_BODY_BYTES} of the body. */
      readonly bodyIncludes: string | undefined;
    };

/** Limit on how much of a response body is read. */
export const PROBE_BODY_BYTES = 64 * 1024;

/** The outcome of a probe. `detail` is a short description, such as the HTTP status or the connection error. */
export type ProbeResult = { readonly isHealthy: boolean; readonly detail: Message };

/** Probes container ports. `probe` never rejects: an error is returned as a failed result. */
export interface Prober {
  probe(target: ProbeTarget, timeoutMs: number, signal: AbortSignal): Promise<ProbeResult>;
  /** See `resolveDestination`. @throws ShoalError invalid-request */
  resolve(destination: UserDestination): Promise<readonly string[]>;
  /** Checks whether a TCP port accepts a connection. */
  accepts(address: string, port: number, signal: AbortSignal): Promise<boolean>;
  /** Returns the TCP ports that are open in the network namespace of a process, or undefined if they cannot be read. */
  listeningPorts(pid: number): Promise<ListeningPorts | undefined>;
}
