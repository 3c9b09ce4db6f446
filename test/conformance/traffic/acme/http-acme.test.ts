import { execFile } from 'node:child_process';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it } from 'vitest';
import type { AcmeOutcome } from '../../../../agent/traffic/certificates/acme.ts';
import { formatMessage } from '../../../../protocol/messages/message.ts';

describe('the ACME adapter, against pebble', () => {
  let outcomes: Record<string, AcmeOutcome>;

  beforeAll(async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'shoal-acme-'));
    const script = join(import.meta.dirname, 'run-orders.ts');
    // The PID namespace ends pebble together with the script.
    const isolated = ['-rn', '--pid', '--kill-child', 'sh', '-c', 'ip link set lo up && exec "$0" "$@"'];
    const env = { PATH: process.env.PATH };
    const { stdout } = await promisify(execFile)('unshare', [...isolated, process.execPath, script, folder.path], {
      env,
    });
    outcomes = JSON.parse(stdout);
  });

  function certificateOf(scenario: string) {
    const outcome = outcomes[scenario];
    if (outcome?.ok !== true) throw new Error(`${scenario}: ${JSON.stringify(outcome)}`);
    return outcome.certificate;
  }

  it('gets a certificate with its chain, from a proxy that knows only the thumbprint', () => {
    const { certPem, keyPem, issuer, notAfter } = certificateOf('first');
    const leaf = new X509Certificate(certPem);
    expect(leaf.subjectAltName).toBe('DNS:shop.example.com');
    expect(leaf.checkPrivateKey(createPrivateKey(keyPem))).toBe(true);
    expect(certPem.match(/BEGIN CERTIFICATE/g)).toHaveLength(2);
    expect(issuer).toMatch(/^Pebble Intermediate CA/);
    expect(notAfter).toBe(leaf.validToDate.toISOString());
  });

  it('renews with a new key, using the existing account and authorization', () => {
    expect(certificateOf('renewal').keyPem).not.toBe(certificateOf('first').keyPem);
  });

  it('orders a name that is too long for a common name', () => {
    expect(new X509Certificate(certificateOf('longName').certPem).subjectAltName).toHaveLength(76);
  });

  it.each([
    ['challengeFails', /could not validate elsewhere\.example\.com.*port 80.*404/],
    ['txtMissing', /could not validate the TXT record for \*\.example\.com.*No TXT records/],
    ['txtRefused', /^bad token$/],
    ['refused', /refused the order: .*forbidden by policy/],
    ['untrusted', /Cannot reach the ACME server.*certificate/],
    ['down', /Cannot reach the ACME server.*ECONNREFUSED/],
    ['rateLimited', /refused the order: .*429/],
    ['huge', /larger than 256 KiB/],
    ['cancelled', /did not complete the order/],
  ])('explains the failure: %s', (scenario, reason) => {
    const outcome = outcomes[scenario];
    expect(outcome?.ok === false && formatMessage(outcome.reason)).toMatch(reason);
  });

  it('tells a failed challenge from a refused order', () => {
    for (const scenario of ['challengeFails', 'txtMissing', 'txtRefused'])
      expect(outcomes[scenario]).toMatchObject({ isChallengeFailure: true });
    expect(outcomes.refused).not.toHaveProperty('isChallengeFailure');
  });

  it('reports the delay that the server asks for', () => {
    expect(outcomes.rateLimited).toMatchObject({ retryAfterMs: 7_200_000 });
  });
});
