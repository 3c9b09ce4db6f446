import { createHash, createPrivateKey, generateKeyPairSync, type KeyObject, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { ShoalError } from '../../../protocol/errors.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import {
  type CertificateUpload,
  certificateLimits,
  type StoredCertificate,
} from '../../../protocol/schemas/traffic/certificate.ts';
import type { SecretCipher } from '../../foundation/catalog/secret-cipher.ts';
import { isExpired } from './core/inventory.ts';
import { isServerName } from './core/names.ts';

/** A certificate with its private key in clear text. */
export type KeyedCertificate = Omit<StoredCertificate, 'encryptedKey'> & { readonly keyPem: string };

/** An encrypted RSA key of more than 6,144 bits may not fit in an `EncryptedSecret`. */
const RSA_BITS = { min: 2_048, max: 6_144 } as const;
const CURVES: ReadonlySet<string | undefined> = new Set(['prime256v1', 'secp384r1', 'secp521r1']);
const WEAK_DIGEST = /sha1|md[245]/i;
/** A certificate that has just been issued may be slightly ahead of this host's clock. */
const CLOCK_SKEW_MS = 5 * 60_000;

export const encryptKey = (
  { keyPem, certPem, issuer, notBefore, notAfter }: KeyedCertificate,
  cipher: Pick<SecretCipher, 'encrypt'>,
  purpose: string,
): StoredCertificate => ({ certPem, encryptedKey: cipher.encrypt(keyPem, purpose), issuer, notBefore, notAfter });

/**
 * Parses a certificate chain and its private key, and checks that a proxy can serve them now. Both are encoded again, so a private
 * key in the certificate's file is never stored in clear text.
 *
 * @throws ShoalError invalid-request, with a field error for `/certPem` or `/keyPem`
 */
export function parseCertificate(upload: CertificateUpload, nowMs: number): KeyedCertificate & { names: string[] } {
  const { first: leaf, pem: certPem } = parseChain(upload.certPem, '/certPem');
  const key = parseKey(upload.keyPem);
  if (!leaf.checkPrivateKey(key)) throw invalid('/keyPem', msg('certificates.key-mismatch'));
  const unloadable = whyUnloadable(certPem);
  if (unloadable !== undefined) throw invalid('/certPem', unloadable);
  const names = dnsNamesOf(leaf);
  if (names.length === 0) throw invalid('/certPem', msg('certificates.no-names'));
  if (names.length > certificateLimits.names) {
    throw invalid('/certPem', msg('certificates.too-many-names', { max: certificateLimits.names }));
  }
  const notBefore = leaf.validFromDate.toISOString();
  const notAfter = leaf.validToDate.toISOString();
  if (isExpired({ notAfter }, nowMs)) throw invalid('/certPem', msg('certificates.expired', { notAfter }));
  if (Date.parse(notBefore) > nowMs + CLOCK_SKEW_MS) {
    throw invalid('/certPem', msg('certificates.not-yet-valid', { notBefore }));
  }
  return { names, certPem, keyPem: pemOf(key), issuer: issuerOf(leaf), notBefore, notAfter };
}

/**
 * Returns why nginx cannot load a chain, or undefined if it can. OpenSSL decides, at the security level that it has on Debian.
 * Debian's OpenSSL also refuses weak signatures, except a root's own. That of Node.js does not, so they are checked here.
 */
function whyUnloadable(certPem: string): Message | undefined {
  try {
    createSecureContext({ ciphers: 'DEFAULT:@SECLEVEL=2', cert: certPem });
    const weak = blocksOf(certPem)
      .map((block) => new X509Certificate(block))
      .find(
        ({ subject, issuer, signatureAlgorithm = '' }) => subject !== issuer && WEAK_DIGEST.test(signatureAlgorithm),
      );
    return (
      weak &&
      msg('certificates.not-loadable', {
        reason: msg('certificates.weak-signature', { algorithm: weak.signatureAlgorithm ?? '' }),
      })
    );
  } catch (error) {
    const { reason = String(error) } = error as { readonly reason?: string };
    return msg('certificates.not-loadable', { reason });
  }
}

/** Returns only the certificates in a PEM file. @throws ShoalError invalid-request, with a field error for `/caPem` */
export const parseCaBundle = (caPem: string): string => parseChain(caPem, '/caPem').pem;

/** Generates an ECDSA P-256 key, and returns it with the thumbprint of its public key (RFC 7638). */
export function generateKey(): { keyPem: string; thumbprint: string } {
  const keyPem = generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  }).privateKey;
  const { crv, kty, x, y } = createPrivateKey(keyPem).export({ format: 'jwk' });
  return { keyPem, thumbprint: createHash('sha256').update(JSON.stringify({ crv, kty, x, y })).digest('base64url') };
}

/** Checks whether the first certificate of a valid chain is its own issuer. */
export function isSelfSigned(certPem: string): boolean {
  const { subject, issuer } = new X509Certificate(certPem);
  return subject === issuer;
}

export const pemOf = (key: KeyObject): string => key.export({ type: 'pkcs8', format: 'pem' }).toString();

const blocksOf = (text: string): string[] =>
  text.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [];

function parseChain(text: string, pointer: string): { first: X509Certificate; pem: string } {
  const chain = blocksOf(text).map((block) => {
    try {
      return new X509Certificate(block);
    } catch {
      throw invalid(pointer, msg('certificates.not-a-certificate'));
    }
  });
  const [first] = chain;
  const pem = chain.map((certificate) => certificate.toString()).join('');
  if (first === undefined || pem.length > certificateLimits.pemLength) {
    throw invalid(pointer, msg('certificates.not-a-certificate'));
  }
  return { first, pem };
}

function parseKey(keyPem: string): KeyObject {
  let key: KeyObject;
  try {
    key = createPrivateKey(keyPem);
  } catch {
    throw invalid('/keyPem', msg('certificates.not-a-key'));
  }
  const { modulusLength: bits = 0, namedCurve } = key.asymmetricKeyDetails ?? {};
  const isSupported =
    key.asymmetricKeyType === 'rsa' ? bits >= RSA_BITS.min && bits <= RSA_BITS.max : CURVES.has(namedCurve);
  if (!isSupported) throw invalid('/keyPem', msg('certificates.key-unsupported', RSA_BITS));
  return key;
}

/** Node.js escapes commas inside values, so splitting is safe. Quoted values are not valid names and are dropped. */
function dnsNamesOf({ subjectAltName = '' }: X509Certificate): string[] {
  const names = subjectAltName.split(', ').flatMap((entry) => /^DNS:(.*)$/.exec(entry)?.[1]?.toLowerCase() ?? []);
  return [...new Set(names.filter(isServerName))].sort();
}

/** Returns the organization and common name of the issuer, such as `Let's Encrypt E7`. */
function issuerOf({ issuer = '' }: X509Certificate): string {
  const [organization, commonName] = [/^O=(.*)$/m, /^CN=(.*)$/m].map((field) => field.exec(issuer)?.[1] ?? '');
  const parts = commonName?.startsWith(organization ?? '') ? [commonName] : [organization, commonName];
  return parts.join(' ').trim().slice(0, certificateLimits.issuerLength);
}

const invalid = (pointer: string, detail: Message): ShoalError =>
  new ShoalError('invalid-request', msg('certificates.invalid'), {
    fieldErrors: [{ pointer, detail }],
  });
