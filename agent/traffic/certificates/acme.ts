import type { Message } from '../../../protocol/messages/message.ts';
import type { KeyedCertificate } from './pem.ts';

export interface AcmeOrder {
  readonly name: string;
  readonly directory: string;
  /** The CAs that the server's own certificate is verified with. Default: the public CAs. */
  readonly caPem: string | undefined;
  readonly email: string;
  readonly accountKeyPem: string;
  /** Selects DNS-01 instead of HTTP-01. It resolves when the name servers answer with the TXT value. A rejection ends the order. */
  readonly publishTxt?: ((value: string, signal: AbortSignal) => Promise<void>) | undefined;
  /** Gets the token of an HTTP-01 challenge. The server is asked to validate it when this resolves. */
  readonly publishToken?: (token: string, signal: AbortSignal) => Promise<void>;
}

export type AcmeOutcome =
  | { readonly ok: true; readonly certificate: KeyedCertificate }
  | {
      readonly ok: false;
      readonly reason: Message;
      /** The delay that the server asked for. */
      readonly retryAfterMs?: number;
      /** True if another type of challenge may succeed. */
      readonly isChallengeFailure?: boolean;
    };

/** A client of ACME servers (RFC 8555). */
export interface Acme {
  /**
   * Makes one attempt to get a certificate, and registers the account if the server does not know it. The proxies must already
   * respond to HTTP-01 challenges with the account's thumbprint. It ends within 2 minutes, or 3 with DNS-01, and never rejects.
   */
  order(order: AcmeOrder, signal: AbortSignal): Promise<AcmeOutcome>;
}
