import { expect, it } from 'vitest';
import { x509Signer } from '../../../../agent/traffic/certificates/x509-signer.ts';
import { LETS_ENCRYPT_DIRECTORY } from '../../../../protocol/schemas/traffic/certificate.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { faultsOfList } from '../../../mixed/checks/problem-rules.ts';
import { deployed, deployOf, onEngines, onMesh } from '../../framework/agent-scenario.ts';
import { DAY_MS, passDays } from '../../framework/passing-time.ts';
import { boot, cutPower } from '../../storage/standbys/scenario.ts';
import { listFor } from '../problems/list-problems.ts';
import { messagesOn, problemsOn, runFor, SETTLE_MS, turnOffFor } from './expiry-scenario.ts';

const NAME = 'shop.example.com';
const FIRING = 'firing certificate.expiring';
const RESOLVED = 'resolved certificate.expiring';
const never = new AbortController().signal;

const withRoute = (play: (mesh: MemoryMesh, messages: string[]) => Promise<void>, hosts = 1, workers: number[] = []) =>
  onMesh({ hosts, workers }, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 1));
    await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'web', host: NAME, targetPort: 80 });
    await play(mesh, await messagesOn(mesh));
  });

async function upload(mesh: MemoryMesh, certificate: string, days: number, name = NAME): Promise<void> {
  const validity = { notBeforeMs: mesh.clock.nowMs() - DAY_MS, notAfterMs: mesh.clock.nowMs() + days * DAY_MS };
  const issued = await x509Signer.issue(await x509Signer.createAuthority('CA', validity), name, validity);
  const prepared = mesh.host(1).platform.certificates.prepareUpload(certificate, issued);
  await mesh.run(1, { kind: 'certificate.put', certificate, ...prepared });
}

async function turnOnAcme(mesh: MemoryMesh): Promise<void> {
  await mesh.run(1, { kind: 'acme.put', email: 'ops@example.com', directory: LETS_ENCRYPT_DIRECTORY });
  await mesh.advance(30_000);
}

/** Returns who has signed the certificate that a host serves, and whether that is valid now. */
function servedBy(mesh: MemoryMesh, host = 1): string {
  const { certPem = '' } = mesh.host(host).proxy.state?.certificates.find(({ names }) => names.includes(NAME)) ?? {};
  const [, issuer, untilMs] = /signed by (\w+ \w+).* until (\d+)/.exec(certPem) ?? [];
  return Number(untilMs) > mesh.clock.nowMs() ? `${issuer}` : 'nobody';
}

it('sends one message for an upload, from two weeks before it expires until a later one covers its name', () =>
  withRoute(async (mesh, messages) => {
    await upload(mesh, 'shop', 30);
    await runFor(mesh, 15);
    expect(problemsOn(mesh)).toEqual([]);
    await runFor(mesh, 2);
    expect(problemsOn(mesh)).toEqual([expect.stringContaining('Certificate shop expires at')]);
    await runFor(mesh, 14);
    await turnOffFor(mesh, 60);
    const listed = await listFor(mesh);
    expect(listed).toMatchObject([
      {
        detail: expect.stringContaining('Certificate shop expired at'),
        outcome: { detail: expect.stringContaining(`Visitors of ${NAME} get a certificate from the mesh's CA`) },
        advice: { detail: expect.stringContaining('shoal cert set shop') },
      },
    ]);
    expect([servedBy(mesh), ...messages, ...faultsOfList(listed)]).toEqual(['Shoal CA', FIRING]);
    await upload(mesh, 'wildcard', 90, '*.example.com');
    await mesh.advance(SETTLE_MS);
    expect(messages).toEqual([FIRING, RESOLVED]);
  }));

it('reports uploads that have expired while the mesh was off, until they are removed', () =>
  withRoute(async (mesh, messages) => {
    await upload(mesh, 'shop', 30);
    await upload(mesh, 'spare', 30, 'other.example.com');
    await turnOffFor(mesh, 40);
    expect(messages).toEqual([`${FIRING},certificate.expiring`]);
    for (const certificate of ['shop', 'spare']) await mesh.run(1, { kind: 'certificate.delete', certificate });
    expect(problemsOn(mesh)).toEqual([]);
  }));

it('ends the problem of an upload when ACME has issued its successor', () =>
  withRoute(async (mesh) => {
    await upload(mesh, 'shop', 10);
    await turnOnAcme(mesh);
    expect(problemsOn(mesh)).toHaveLength(1);
    await runFor(mesh, 11);
    expect([servedBy(mesh), ...problemsOn(mesh)]).toEqual(['Fake ACME']);
  }));

it('sends one message for a renewal that keeps failing, also after the certificate has expired', () =>
  withRoute(async (mesh, messages) => {
    await turnOnAcme(mesh);
    mesh.acme.isDown = true;
    for (const days of [70, 10, 11]) await runFor(mesh, days);
    expect(await listFor(mesh)).toMatchObject([
      {
        detail: expect.stringContaining('expired at'),
        evidence: { detail: expect.stringContaining('ECONNREFUSED') },
        effects: [{ kind: 'certificate.failed' }],
      },
    ]);
    expect([servedBy(mesh), ...messages]).toEqual(['Shoal CA', FIRING]);
    await expect(mesh.run(1, { kind: 'certificate.delete', certificate: NAME })).rejects.toThrow('no uploaded');
    mesh.acme.isDown = false;
    await mesh.run(1, { kind: 'acme.retry' });
    await mesh.advance(SETTLE_MS);
    expect([servedBy(mesh), ...messages]).toEqual(['Fake ACME', FIRING, RESOLVED]);
  }));

it('keeps the problem of a certificate that expires because ACME is off, until a user removes it', () =>
  withRoute(async (mesh, messages) => {
    await turnOnAcme(mesh);
    await mesh.run(1, { kind: 'acme.delete' });
    for (const days of [80, 11]) await runFor(mesh, days);
    expect([...problemsOn(mesh), ...messages]).toEqual([expect.stringContaining('expired at'), FIRING]);
    await mesh.run(1, { kind: 'certificate.delete', certificate: NAME });
    expect(problemsOn(mesh)).toEqual([]);
  }));

it("renews the mesh's CA, which stays the same CA", () =>
  withRoute(async (mesh, messages) => {
    const authority = () => mesh.settle(mesh.host(1).platform.certificates.authority(never));
    await mesh.advance(5_000);
    const before = await authority();
    await runFor(mesh, 85 * 365);
    const after = await authority();
    expect(after).toMatchObject({ subject: before.subject, createdAt: before.createdAt });
    expect(Date.parse(after.notAfter) - mesh.clock.nowMs()).toBeGreaterThan(99 * 365 * DAY_MS);
    await turnOffFor(mesh, 101 * 365);
    expect(Date.parse((await authority()).notAfter)).toBeGreaterThan(mesh.clock.nowMs());
    expect([servedBy(mesh), ...messages]).toEqual(['Shoal CA']);
  }));

// In https://github.com/k3s-io/k3s/issues/5163 and 2550, certificates were renewed only by a restart, or not served once renewed.
it('serves valid certificates for over a year without a restart', () =>
  withRoute(async (mesh, messages) => {
    await turnOnAcme(mesh);
    const source = mesh.host(1).services.hostCertificates(() => ['h1']);
    for (let month = 0; month < 13; month++) {
      await passDays(mesh, 31, 31, 30_000);
      const { host } = await mesh.settle(source.certificates());
      expect(Number(/until (\d+)/.exec(host.cert)?.[1])).toBeGreaterThan(mesh.clock.nowMs());
      expect(servedBy(mesh)).toBe('Fake ACME');
    }
    expect(messages).toEqual([]);
  }));

// In https://github.com/moby/moby/issues/24132 and https://github.com/k3s-io/k3s/issues/3047, a cluster did not start after months.
it('renews without a message what has expired while the mesh and its worker were off', () =>
  withRoute(
    async (mesh, messages) => {
      await turnOnAcme(mesh);
      await turnOffFor(mesh, 400, 120_000);
      const onWorker = { constraints: [{ label: 'host', op: 'in' as const, values: ['h3'] }] };
      await deployed(mesh, 1, deployOf('api', 1, { ...onWorker, allowWorkers: true }));
      expect([servedBy(mesh, 1), servedBy(mesh, 2), ...onEngines(mesh, 'api')]).toEqual([
        'Fake ACME',
        'Fake ACME',
        expect.stringContaining('@h3'),
      ]);
      expect([...problemsOn(mesh), ...messages]).toEqual([]);
    },
    3,
    [3],
  ));

// In https://github.com/moby/moby/issues/42660, a machine that had been shut down could not use its swarm again.
it('takes back a host that was off for longer than its certificates last', () =>
  withRoute(async (mesh) => {
    await mesh.advance(5_000);
    cutPower(mesh, mesh.host(3));
    await passDays(mesh, 120, 40, 20_000);
    await boot(mesh, mesh.host(3));
    await mesh.until('h3 serves a valid certificate', () => servedBy(mesh, 3) === 'Shoal CA', 120_000);
  }, 3));
