import { expect, it } from 'vitest';
import { x509Signer } from '../../../../agent/traffic/certificates/x509-signer.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { webhookChannel } from '../../../framework/put-command.ts';
import { scheduleOn } from '../../data/backups/schedule-scenario.ts';
import { deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';
import { boot, cutPower } from '../../storage/standbys/scenario.ts';
import { data, onlyReplica } from '../../storage/volumes/scenario.ts';
import { alertsOn } from './alert-scenario.ts';

const DAY_MS = 86_400_000;

async function addChannel(mesh: MemoryMesh): Promise<string[]> {
  const kinds: string[] = [];
  mesh.postWebhook = async (_url, body) => {
    kinds.push(...JSON.parse(body).incidents.map(({ kind }: { kind: string }) => kind));
  };
  await mesh.run(1, webhookChannel(mesh.host(1).platform, 'https://hooks.test/secret'));
  return kinds;
}

it('reports a lost host and its app once, also across a steward change', () =>
  onMesh({ hosts: 4 }, async (mesh) => {
    const kinds = await addChannel(mesh);
    const first = mesh.stewardOf('notifications');
    await deployed(mesh, 1, deployOf('web', 1, { constraints: [{ label: 'host', op: 'in', values: [`h${first}`] }] }));
    cutPower(mesh, mesh.host(first));
    await mesh.advance(90_000);
    expect(kinds).toEqual(['host.lost', 'app.down']);
    mesh.kill(mesh.stewardOf('notifications'));
    await mesh.advance(180_000);
    expect(kinds).toEqual(['host.lost', 'app.down', 'host.agent-down']);
  }));

it('reports nothing for a host and its app that are back within the grace period, and reports them when Docker stays down', () =>
  onMesh({ hosts: 3 }, async (mesh) => {
    const kinds = await addChannel(mesh);
    const other = (mesh.stewardOf('notifications') % 3) + 1;
    await deployed(mesh, 1, deployOf('web', 1, { constraints: [{ label: 'host', op: 'in', values: [`h${other}`] }] }));
    mesh.kill(other);
    await mesh.advance(20_000);
    await mesh.restart(other);
    await mesh.advance(180_000);
    expect(kinds).toEqual([]);
    mesh.host(other).engine.crash();
    await mesh.until('both are reported', () => kinds.length === 2, 150_000);
    expect(kinds.toSorted()).toEqual(['app.unknown', 'host.docker-down']);
  }));

it('does not send an overdue backup apart from its lost host, and takes it when the host is back', () =>
  onMesh({ hosts: 2 }, async (mesh) => {
    const kinds = await addChannel(mesh);
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
    const expression = `${new Date(mesh.clock.nowMs() + 70_000).getUTCMinutes()} * * * *`;
    await mesh.run(1, { kind: 'backup.schedule', stack: 'team', schedule: { expression } });
    const { host } = onlyReplica(mesh);
    cutPower(mesh, host);
    await mesh.advance(600_000);
    expect(kinds.toSorted()).toEqual(['app.down', 'host.lost']);
    expect(alertsOn(mesh.running[0]).map(({ kind }) => kind)).toContain('backup.overdue');
    await boot(mesh, host);
    await mesh.advance(180_000);
    expect([scheduleOn(mesh).backups('team').length, scheduleOn(mesh).problems()]).toEqual([1, []]);
    expect(kinds).not.toContain('backup.overdue');
  }));

it('reports once that an uploaded certificate has 14 days left', () =>
  onMesh({ hosts: 2 }, async (mesh) => {
    const kinds = await addChannel(mesh);
    await deployed(mesh, 1, deployOf('web', 1));
    await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'web', host: 'shop.test', targetPort: 80 });
    const nowMs = mesh.clock.nowMs();
    const validity = { notBeforeMs: nowMs - 100 * DAY_MS, notAfterMs: nowMs + 14 * DAY_MS + 90_000 };
    const issued = await x509Signer.issue(await x509Signer.createAuthority('CA', validity), 'shop.test', validity);
    const upload = mesh.host(1).platform.certificates.prepareUpload('shop', issued);
    await mesh.run(1, { kind: 'certificate.put', certificate: 'shop', ...upload });
    await mesh.advance(60_000);
    expect(kinds).toEqual([]);
    await mesh.advance(240_000);
    expect(kinds).toEqual(['certificate.expiring']);
  }));

it('reports a host that has shut down as that, and again if its Docker does not start after the boot', () =>
  onMesh({ hosts: 2 }, async (mesh) => {
    const kinds = await addChannel(mesh);
    await mesh.settle(mesh.host(2).services.shutDown());
    await mesh.stopAgent(2);
    await mesh.advance(540_000);
    expect(kinds).toEqual([]);
    await mesh.advance(170_000);
    expect(kinds).toEqual(['host.shut-down']);
    mesh.host(2).engine.crash();
    await mesh.restart(2);
    await mesh.advance(180_000);
    expect(kinds).toEqual(['host.shut-down', 'host.docker-down']);
  }));
