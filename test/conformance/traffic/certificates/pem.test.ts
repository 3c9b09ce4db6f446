import { execFileSync } from 'node:child_process';
import { createPrivateKey, generateKeyPairSync, randomBytes } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { SecretCipher } from '../../../../agent/foundation/catalog/secret-cipher.ts';
import {
  encryptKey,
  generateKey,
  parseCaBundle,
  parseCertificate,
  pemOf,
} from '../../../../agent/traffic/certificates/pem.ts';
import { chainWith } from '../../../framework/certificate-chain.ts';

const DAY_MS = 86_400_000;

/** Returns one PEM text with a new private key and its self-signed certificate, which is valid for 30 days. */
function selfSigned(altNames: string, key = 'ec -pkeyopt ec_paramgen_curve:P-256'): string {
  const args = `req -x509 -nodes -days 30 -subj /O=Example/CN=R1 -keyout - -newkey ${key} -addext`.split(' ');
  return execFileSync('openssl', [...args, `subjectAltName=${altNames}`], { encoding: 'utf8', stdio: 'pipe' });
}

const both = (pem: string) => ({ certPem: pem, keyPem: pem });
const valid = selfSigned('DNS:Shop.example.com,DNS:*.example.com,IP:10.0.0.1,DNS:bad name');
const other = selfSigned('DNS:other.example.com', 'rsa:2048');

describe('an uploaded certificate', () => {
  it('has lowercase DNS names, and never keeps a private key that is in the same file', () => {
    const parsed = parseCertificate({ certPem: valid + other, keyPem: valid }, Date.now());
    expect(parsed).toMatchObject({ names: ['*.example.com', 'shop.example.com'], issuer: 'Example R1' });
    expect(parsed.certPem.match(/BEGIN CERTIFICATE/g)).toHaveLength(2);
    expect(JSON.stringify(encryptKey(parsed, new SecretCipher(randomBytes(32)), 'test'))).not.toContain('PRIVATE');
    expect(parseCaBundle(valid)).not.toContain('PRIVATE');
  });

  it('may have an RSA key in the traditional format', () => {
    const keyPem = createPrivateKey(other).export({ type: 'pkcs1', format: 'pem' }).toString();
    expect(parseCertificate({ certPem: other, keyPem }, Date.now()).keyPem).toContain('BEGIN PRIVATE KEY');
  });

  it('may have an intermediate', () => {
    expect(parseCertificate(chainWith('sha256'), Date.now()).names).toEqual(['weak.test']);
  });

  const withPassphrase = createPrivateKey(valid)
    .export({ type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'secret' })
    .toString();
  const weakKey = pemOf(generateKeyPairSync('rsa', { modulusLength: 1_024 }).privateKey);

  it.each([
    ['text', { certPem: 'hello' }, 0, '/certPem', 'not-a-certificate'],
    ['a corrupt chain', { certPem: valid + other.replaceAll('MII', 'AAA') }, 0, '/certPem', 'not-a-certificate'],
    ['no key', { keyPem: 'hello' }, 0, '/keyPem', 'not-a-key'],
    ['a passphrase', { keyPem: withPassphrase }, 0, '/keyPem', 'not-a-key'],
    ['a weak key', { keyPem: weakKey }, 0, '/keyPem', 'key-unsupported'],
    ['another key', { keyPem: generateKey().keyPem }, 0, '/keyPem', 'key-mismatch'],
    ['a reversed chain', { certPem: other + valid }, 0, '/keyPem', 'key-mismatch'],
    ['no DNS name', both(selfSigned('IP:10.0.0.1')), 0, '/certPem', 'no-names'],
    ['a SHA-1 intermediate', chainWith('sha1'), 0, '/certPem', 'not-loadable'],
    ['an intermediate with a small key', chainWith('sha256', 'rsa:1024'), 0, '/certPem', 'not-loadable'],
    ['a past expiry', {}, 31, '/certPem', 'expired'],
    ['a future start', {}, -1, '/certPem', 'not-yet-valid'],
  ])('is refused with %s', (_, change, days, pointer, code) => {
    const fieldErrors = [{ pointer, detail: expect.objectContaining({ code: `certificates.${code}` }) }];
    expect(() => parseCertificate({ ...both(valid), ...change }, Date.now() + days * DAY_MS)).toThrow(
      expect.objectContaining({ code: 'invalid-request', fieldErrors }),
    );
  });
});
