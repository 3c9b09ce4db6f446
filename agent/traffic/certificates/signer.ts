import type { KeyedCertificate } from './pem.ts';

/** The period in which a certificate is valid, in milliseconds since the Unix epoch. */
export interface Validity {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** Creates the keys and certificates of the mesh's CA. */
export interface Signer {
  /** Creates a self-signed CA certificate. */
  createAuthority(commonName: string, validity: Validity): Promise<KeyedCertificate>;
  /** Creates a server certificate for a host name, wildcard or IP address, and for any aliases. */
  issue(
    authority: KeyedCertificate,
    name: string,
    validity: Validity,
    aliases?: readonly string[],
  ): Promise<KeyedCertificate>;
}
