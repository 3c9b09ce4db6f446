import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { decode, encode } from 'dns-packet';
import { x509Signer } from '../../../../agent/traffic/certificates/x509-signer.ts';
import { waitFor } from '../../../framework/wait.ts';

/**
 * Starts Debian's ACME test server on `address`, with a DNS server that resolves every name to `target`. It uses fixed ports, so it
 * needs a private network namespace.
 *
 * @param resolver `ADDRESS:PORT` of a real resolver to use instead. Renewals are then validated again.
 */
export async function startPebble(folder: string, address = '127.0.0.1', target = address, resolver?: string) {
  const validity = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 3_600_000 };
  const authority = await x509Signer.createAuthority('Test CA', validity);
  const tls = await x509Signer.issue(authority, address, validity);
  const [config, certificate, privateKey] = [join(folder, 'pebble.json'), join(folder, 'cert'), join(folder, 'key')];
  await writeFile(certificate, tls.certPem);
  await writeFile(privateKey, tls.keyPem);
  const settings = { listenAddress: `${address}:14000`, httpPort: 80, tlsPort: 443, certificate, privateKey };
  const managementListenAddress = `${address}:15000`;
  await writeFile(
    config,
    JSON.stringify({ pebble: { ...settings, managementListenAddress, domainBlocklist: ['blocked.example'] } }),
  );

  const dns = createSocket('udp4', (packet, sender) => {
    const { id, questions = [] } = decode(packet);
    const answers = questions
      .filter(({ type }) => type === 'A')
      .map(({ name }) => ({ type: 'A' as const, name, data: target }));
    dns.send(encode({ type: 'response', id, questions, answers }), sender.port, sender.address);
  });
  await once(dns.bind(8_053, '127.0.0.1'), 'listening');

  // Pebble rejects nonces and reuses authorizations at random unless it is told how often.
  const reuse = resolver === undefined ? '100' : '0';
  const env = { ...process.env, PEBBLE_VA_NOSLEEP: '1', PEBBLE_WFE_NONCEREJECT: '0', PEBBLE_AUTHZREUSE: reuse };
  const child = spawn('pebble', ['-config', config, '-dnsserver', resolver ?? '127.0.0.1:8053'], {
    env,
    stdio: 'ignore',
  });
  for (const port of [14_000, 15_000])
    await waitFor('pebble to listen', () => once(connect(port, address).unref(), 'connect'));
  return {
    directory: `https://${address}:14000/dir`,
    /** Serves the root of the certificates that pebble issues. */
    rootUrl: `https://${managementListenAddress}/roots/0`,
    caPem: authority.certPem,
    tls: { cert: tls.certPem, key: tls.keyPem },
    [Symbol.dispose]() {
      child.kill();
      dns.close();
    },
  };
}
