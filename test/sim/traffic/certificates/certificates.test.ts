import { describe, expect, it, vi } from 'vitest';
import { stewardKeyOf } from '../../../../agent/traffic/certificates/records.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import { LETS_ENCRYPT_DIRECTORY } from '../../../../protocol/schemas/traffic/certificate.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';

const three = { hosts: 3, latencyMs: 2, seed: 1 };
const NAME = 'shop.example.com';
const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const never = new AbortController().signal;

const addRoute = (mesh: MemoryMesh, host: string, via = 1) =>
  mesh.run(via, { kind: 'route.put', stack: 'team', app: 'web', host, targetPort: 80 });

const setAcme = (mesh: MemoryMesh) =>
  mesh.run(1, { kind: 'acme.put', email: 'ops@example.com', directory: LETS_ENCRYPT_DIRECTORY });

const certPemOn = ({ proxy }: MemoryHost, name = NAME) =>
  proxy.state?.certificates.find(({ names }) => names.includes(name))?.certPem ?? '';

/** Waits until every running host serves the same certificate for a name, and that certificate satisfies the condition. */
const served = (mesh: MemoryMesh, name: string, isExpected: (certPem: string) => boolean, deadlineMs = 90_000) =>
  mesh.until(
    `the certificate of ${name} is served`,
    () => {
      const [first = '', ...others] = mesh.running.map((host) => certPemOn(host, name));
      return isExpected(first) && others.every((other) => other === first);
    },
    deadlineMs,
  );
const by = (issuer: string) => (certPem: string) => certPem.includes(`signed by ${issuer}`);

const listed = (host: MemoryHost) => host.platform.certificates.list().find(({ name }) => name === NAME);
const eventsOf = (host: MemoryHost, kind: string) => host.platform.events().filter((event) => event.kind === kind);

/** Moves the wall clocks of all hosts and of the ACME server forward. Timers are not affected. */
function skip(mesh: MemoryMesh, ms: number): void {
  for (const machine of [...mesh.hosts, mesh.acme]) machine.skewMs += ms;
}

const withApp = (play: (mesh: MemoryMesh) => Promise<void>) =>
  onMesh(three, async (mesh) => {
    // Like a real server, it may reach any host.
    mesh.acme.passesChallenge = () => mesh.running.every(({ proxy }) => proxy.state?.acmeThumbprint !== undefined);
    await deployed(mesh, 1, deployOf('web', 1));
    await play(mesh);
  });

describe("the mesh's CA", () => {
  it('is created once, and its certificates are served at once, kept over restarts, renewed and finally deleted', () =>
    withApp(async (mesh) => {
      const names = [NAME, 'a.internal', 'b.internal', '*.c.internal'];
      await Promise.all(names.map((name, index) => addRoute(mesh, name, 1 + (index % 3))));
      for (const name of names) await served(mesh, name, by('Shoal CA'), 2_000);
      const { subject } = await mesh.settle(mesh.host(2).platform.certificates.authority(never));
      expect(mesh.host(3).platform.certificates.list()).toMatchObject(names.map(() => ({ issuer: subject })));

      const [first, { reconfigurations }] = [certPemOn(mesh.host(1)), mesh.host(2).proxy];
      mesh.kill(2);
      await mesh.restart(2);
      await mesh.advance(5_000);
      expect(mesh.host(2).proxy.reconfigurations).toBe(reconfigurations);
      expect(eventsOf(mesh.host(2), 'ca.created')).toHaveLength(1);

      skip(mesh, 60 * DAY_MS);
      await served(mesh, NAME, (certPem) => by(subject)(certPem) && certPem !== first);

      await mesh.run(1, { kind: 'app.delete', stack: 'team', app: 'web' });
      await mesh.until('the certificate is unused', () => listed(mesh.host(1))?.state === 'unused');
      skip(mesh, 90 * DAY_MS);
      await mesh.until('all are deleted', () => mesh.host(1).platform.certificates.list().length === 0, 90_000);
      expect(mesh.acme.orders).toEqual([]);
    }));

  it('is the older one if both sides of a partition create one', () =>
    withApp(async (mesh) => {
      mesh.partition([1, 2], [3]);
      await mesh.advance(30_000);
      const older = await mesh.settle(mesh.host(3).platform.certificates.authority(never));
      await addRoute(mesh, NAME);
      await mesh.until('the other side has its own CA', () => by('Shoal CA')(certPemOn(mesh.host(2))));
      expect(certPemOn(mesh.host(2))).not.toContain(older.subject);

      mesh.heal();
      await served(mesh, NAME, by(older.subject));
      expect(await mesh.host(1).platform.certificates.authority(never)).toEqual(older);
      await mesh.until('an event says so', () => eventsOf(mesh.host(1), 'ca.conflict').length > 0);
    }));
});

describe('an ACME certificate', () => {
  it('is ordered once for the mesh, and renewed by the next steward', () =>
    withApp(async (mesh) => {
      await addRoute(mesh, NAME);
      await addRoute(mesh, 'shop.internal');
      await setAcme(mesh);
      await mesh.until(
        'every proxy knows the token',
        () => mesh.running.every(({ proxy }) => proxy.state?.acmeTokens),
        60_000,
      );
      await served(mesh, NAME, by('Fake ACME'));
      expect(mesh.host(1).proxy.state).not.toHaveProperty('acmeTokens');
      await served(mesh, 'shop.internal', by('Shoal CA'));
      const steward = mesh.stewardOf(stewardKeyOf(NAME));
      const first = certPemOn(mesh.host(1));
      expect(await mesh.host(1).disk.text()).toContain(first);
      expect(await mesh.host(1).disk.text()).not.toMatch(/private key/i);

      mesh.kill(steward);
      skip(mesh, 59 * DAY_MS);
      await mesh.advance(90_000);
      expect(mesh.acme.orders.map(({ name }) => name)).toEqual([NAME]);
      skip(mesh, DAY_MS);
      await served(mesh, NAME, (certPem) => by('Fake ACME')(certPem) && certPem !== first);
      expect(mesh.acme.orders).toHaveLength(2);
      expect(new Set(mesh.acme.orders.map(({ accountKeyPem }) => accountKeyPem)).size).toBe(1);
    }));

  it('is ordered by the next steward after the back-off, if the steward dies during the order', () =>
    withApp(async (mesh) => {
      await setAcme(mesh);
      await addRoute(mesh, NAME);
      await mesh.until('the order starts', () => mesh.acme.orders.length === 1);
      mesh.kill(mesh.stewardOf(stewardKeyOf(NAME)));
      // A step of the clock does not end the back-off.
      skip(mesh, 60 * MINUTE_MS);
      await mesh.advance(4 * MINUTE_MS);
      expect(mesh.acme.orders).toHaveLength(1);
      await served(mesh, NAME, by('Fake ACME'));
    }));

  it('is ordered again when the server allows it, and is replaced as soon as it expires', () =>
    onMesh({ hosts: 1 }, async (mesh) => {
      const refusal = { ok: false, reason: verbatim('rate limited'), retryAfterMs: 7 * MINUTE_MS } as const;
      vi.spyOn(mesh.acme, 'order').mockResolvedValueOnce(refusal);
      mesh.acme.lifetimeMs = 5.5 * MINUTE_MS;
      await deployed(mesh, 1, deployOf('web', 1));
      await setAcme(mesh);
      await addRoute(mesh, NAME);
      await mesh.advance(7 * MINUTE_MS);
      expect(mesh.acme.orders).toEqual([]);
      await served(mesh, NAME, by('Fake ACME'), 30_000);
      await served(mesh, NAME, by('Shoal CA'), 35_000);
    }));

  it('backs off while the server is down or refuses, even across restarts, and the name is served meanwhile', () =>
    withApp(async (mesh) => {
      const failsWith = (code: string) =>
        mesh.until(code, () => listed(mesh.host(2))?.order?.codedDetail?.code === code, 90_000);
      mesh.acme.isDown = true;
      await setAcme(mesh);
      await addRoute(mesh, NAME);
      await failsWith('certificates.acme-unreachable');
      await mesh.until('an event says so', () => eventsOf(mesh.host(2), 'certificate.order-failed').length === 1);
      for (const { number } of mesh.hosts) mesh.kill(number);
      for (const { number } of mesh.hosts) await mesh.restart(number);
      await mesh.advance(30_000);
      expect(mesh.acme.orders).toHaveLength(1);

      mesh.acme.isDown = false;
      mesh.acme.passesChallenge = () => false;
      await mesh.advance(4 * MINUTE_MS);
      await failsWith('certificates.challenge-failed');
      expect(listed(mesh.host(2))).toMatchObject({ source: 'mesh-ca', state: 'active', order: { attempts: 2 } });
      await served(mesh, NAME, by('Shoal CA'), 0);

      mesh.acme.passesChallenge = () => true;
      await mesh.run(1, { kind: 'acme.retry' });
      await served(mesh, NAME, by('Fake ACME'), 20_000);
      expect(listed(mesh.host(2))).not.toHaveProperty('order');

      mesh.acme.isDown = true;
      skip(mesh, 60 * DAY_MS);
      await failsWith('certificates.acme-unreachable');
      await served(mesh, NAME, by('Fake ACME'), 0);
      skip(mesh, 30 * DAY_MS);
      await served(mesh, NAME, by('Shoal CA'));
    }));
});

it("the API's certificate is renewed, and the console's name gets one from ACME without any route", () =>
  withApp(async (mesh) => {
    await mesh.run(1, { kind: 'console.put', domain: NAME });
    await setAcme(mesh);
    await served(mesh, NAME, by('Fake ACME'));
    const source = mesh.host(2).agent?.services.hostCertificates(() => ['h2']);
    const first = await source?.certificates();
    expect(first?.named).toMatchObject({ name: NAME, cert: certPemOn(mesh.host(2)) });
    skip(mesh, 2 * DAY_MS);
    await mesh.advance(2_000);
    expect((await source?.certificates())?.host.cert).not.toBe(first?.host.cert);
  }));
