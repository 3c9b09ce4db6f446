import { createHash } from 'node:crypto';

/** Returns the SHA-256 of one certificate in PEM, as `sha256:HEX`. Browsers and OpenSSL show the same digits. */
export const fingerprintOf = (certPem: string): string =>
  `sha256:${createHash('sha256')
    .update(certPem.replace(/-----[A-Z ]+-----|\s/g, ''), 'base64')
    .digest('hex')}`;
