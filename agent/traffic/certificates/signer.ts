import type { KeyedCertificate } from './pem.ts';

/** The period in which a certificate is valid, in milliseconds since the Unix epoch. */
export interface Validity {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** Creates the keys and certificates of the mesh's CA. */
export interface Signer {
  /** Creates a self-signed CA certificate. With `names`, servers and clients that share its key can also present it. */
  createAuthority(commonName: string, validity: Validity, names?: readonly string[]): Promise<KeyedCertificate>;
  /** Signs a CA's certificate again with another validity. Its name and key stay, so clients that have the old one still trust it. */
  renewAuthority(authority: KeyedCertificate, validity: Validity): Promise<KeyedCertificate>;
  /** Creates a server certificate for a host name, wildcard or IP address, and for any aliases. */
  issue(
    authority: KeyedCertificate,
    name: string,
    validity: Validity,
    aliases?: readonly string[],
  ): Promise<KeyedCertificate>;
}
