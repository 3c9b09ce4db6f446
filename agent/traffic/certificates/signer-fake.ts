import type { KeyedCertificate } from './pem.ts';
import type { Signer, Validity } from './signer.ts';

/** Returns readable text in place of a certificate and its key. */
export const fakeCertificate = (subject: string, issuer: string, validity: Validity): KeyedCertificate => ({
  certPem: `${subject} signed by ${issuer} until ${validity.notAfterMs}`,
  keyPem: `private key of ${subject}`,
  issuer,
  notBefore: new Date(validity.notBeforeMs).toISOString(),
  notAfter: new Date(validity.notAfterMs).toISOString(),
});

export const fakeSigner: Signer = {
  createAuthority: async (commonName, validity) => fakeCertificate(commonName, commonName, validity),
  renewAuthority: async ({ issuer }, validity) => fakeCertificate(issuer, issuer, validity),
  issue: async ({ issuer }, name, validity) => fakeCertificate(name, issuer, validity),
};
