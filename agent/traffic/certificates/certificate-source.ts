import type { CertificateWarning } from '../../../protocol/schemas/traffic/certificate.ts';

/** A certificate with its private key, ready to be served. */
export interface ServedCertificate {
  readonly names: readonly string[];
  /** The certificate followed by its chain, and its private key, in PEM. */
  readonly certPem: string;
  readonly keyPem: string;
  /** Whether clients can be expected to trust it: it is neither from the mesh's CA nor self-signed. */
  readonly isTrusted: boolean;
}

/** What the certificates module offers to the ingress, as the service `certificates`. */
export interface CertificateSource {
  /**
   * Sets the names that need a certificate, and the ingress domain, whose subdomains can share a wildcard. Every member passes the
   * same values, whether or not it is an ingress host.
   */
  setNames(names: readonly string[], domain: string | undefined): void;
  /** Returns a function that says why a name has no trusted certificate at this moment. */
  warnings(): (name: string) => CertificateWarning | undefined;
  /** Returns what to serve, most preferred first. The same object is returned until something changes. */
  served(): {
    readonly certificates: readonly ServedCertificate[];
    readonly acmeThumbprint?: string;
    readonly acmeTokens?: readonly string[];
    /** True if ACME must validate a name even though there may be no route. */
    readonly isChallengePortNeeded?: boolean;
  };
  /** Returns the DNS name of the console, if it has one. */
  consoleName(): string | undefined;
  /** Calls back when the result of `served` has changed. */
  onChange(handler: () => void): void;
}
