import type { Message } from '../../protocol/messages/message.ts';
import type { KeyedCertificate } from './pem.ts';

export interface AcmeOrder {
  readonly name: string;
  readonly directory: string;
  /** The CAs that the server's own certificate is verified with. Default: the public CAs. */
  readonly caPem: string | undefined;
  readonly email: string;
  readonly accountKeyPem: string;
}

export type AcmeOutcome =
  | { readonly ok: true; readonly certificate: KeyedCertificate }
  /** `retryAfterMs` is the delay that the server asked for. */
  | { readonly ok: false; readonly reason: Message; readonly retryAfterMs?: number };

/** A client of ACME servers (RFC 8555). */
export interface Acme {
  /**
   * Makes one attempt to get a certificate, and registers the account if the server does not know it. The proxies must already
   * respond to HTTP-01 challenges with the account's thumbprint. It ends within 2 minutes and never rejects.
   */
  order(order: AcmeOrder, signal: AbortSignal): Promise<AcmeOutcome>;
}
