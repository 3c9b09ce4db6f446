import { createPrivateKey, KeyObject, randomBytes, webcrypto } from 'node:crypto';
import { isIP } from 'node:net';
import { type KeyedCertificate, pemOf } from './pem.ts';
import type { Signer, Validity } from './signer.ts';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
/** RFC 5280, appendix A. Clients match the subject alternative name, so a longer name is simply left out of the subject. */
const COMMON_NAME_LENGTH_MAX = 64;

/**
 * Loads the library on first use, because most agents never sign a certificate. It needs the polyfill first.
 * Two versions of it break each other in one process, so `overrides` in package.json gives acme-client this one.
 */
export async function loadX509() {
  await import('reflect-metadata');
  return import('@peculiar/x509');
}

/** Signs ECDSA P-256 certificates. */
export const x509Signer: Signer = {
  async createAuthority(commonName, validity, names) {
    const x509 = await loadX509();
    const keys = await generateKeys();
    const certificate = await x509.X509CertificateGenerator.createSelfSigned({
      ...commonFields(validity),
      name: [{ O: ['Shoal'] }, { CN: [commonName] }],
      keys,
      extensions: [
        new x509.BasicConstraintsExtension(true, 0, true),
        new x509.KeyUsagesExtension(
          x509.KeyUsageFlags.keyCertSign |
            x509.KeyUsageFlags.cRLSign |
            (names ? x509.KeyUsageFlags.digitalSignature : 0),
          true,
        ),
        ...(names ? [new x509.SubjectAlternativeNameExtension(names.map(alternativeName))] : []),
        await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
      ],
    });
    return keyed(certificate, keys.privateKey, commonName);
  },

  async renewAuthority(authority, validity) {
    const x509 = await loadX509();
    const { subjectName, publicKey, extensions } = new x509.X509Certificate(authority.certPem);
    const certificate = await x509.X509CertificateGenerator.create({
      ...commonFields(validity),
      subject: subjectName,
      issuer: subjectName,
      publicKey,
      signingKey: await signingKeyOf(authority),
      extensions,
    });
    return { ...authority, ...describe(certificate) };
  },

  async issue(authority, name, validity, aliases = []) {
    const x509 = await loadX509();
    const keys = await generateKeys();
    const issuer = new x509.X509Certificate(authority.certPem);
    const certificate = await x509.X509CertificateGenerator.create({
      ...commonFields(validity),
      subject: [{ O: ['Shoal'] }, ...(name.length <= COMMON_NAME_LENGTH_MAX ? [{ CN: [name] }] : [])],
      issuer: issuer.subjectName,
      publicKey: keys.publicKey,
      signingKey: await signingKeyOf(authority),
      extensions: [
        new x509.BasicConstraintsExtension(false, undefined, true),
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
        new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
        new x509.SubjectAlternativeNameExtension([name, ...aliases].map(alternativeName)),
        await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
        await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
      ],
    });
    return keyed(certificate, keys.privateKey, authority.issuer);
  },
};

const alternativeName = (value: string) => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value }) as const;

const generateKeys = () => webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);

function signingKeyOf({ keyPem }: KeyedCertificate): Promise<webcrypto.CryptoKey> {
  const der = createPrivateKey(keyPem).export({ type: 'pkcs8', format: 'der' });
  return webcrypto.subtle.importKey('pkcs8', der, ALGORITHM, false, ['sign']);
}

const commonFields = ({ notBeforeMs, notAfterMs }: Validity) => ({
  // The first byte keeps the number positive and its encoding minimal.
  serialNumber: `01${randomBytes(16).toString('hex')}`,
  notBefore: new Date(notBeforeMs),
  notAfter: new Date(notAfterMs),
  signingAlgorithm: ALGORITHM,
});

interface Signed {
  readonly notBefore: Date;
  readonly notAfter: Date;
  toString(format: 'pem'): string;
}

const describe = (certificate: Signed) => ({
  certPem: `${certificate.toString('pem')}\n`,
  notBefore: certificate.notBefore.toISOString(),
  notAfter: certificate.notAfter.toISOString(),
});

const keyed = (certificate: Signed, key: webcrypto.CryptoKey, issuer: string): KeyedCertificate => ({
  ...describe(certificate),
  keyPem: pemOf(KeyObject.from(key)),
  issuer,
});
