import { expect, it } from 'vitest';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import { webhookChannel } from '../../../framework/put-command.ts';
import { onMesh } from '../../framework/agent-scenario.ts';
import { boot, cutPower, eventsOn, volumeOn, withStandby } from './scenario.ts';

const LOSES_DATA = /volume (failover|restore|reset)|host rm/;

function seenBy({ platform }: MemoryHost, { id }: MemoryHost): string {
  const [host, stack] = [platform.host(id), platform.stacks.get('team')?.item];
  return `host ${host?.health} (${host?.fault}), app ${stack?.apps[0]?.health}, stack ${stack?.health}`;
}

it('advises a failover only once a host without an agent no longer responds', () =>
  onMesh({ hosts: 3 }, async (mesh) => {
    const { source, standby, third } = await withStandby(mesh);
    const allSee = (text: string) => [standby, third].every((host) => seenBy(host, source) === text);
    const unknown = 'host unknown (agent-down), app unknown, stack unknown';
    const messages: string[] = [];
    mesh.postWebhook = async (_url, body) => void messages.push(body);
    await mesh.run(1, webhookChannel(mesh.host(1).platform));
    mesh.kill(source.number);
    await mesh.until('the witnesses report', () => {
      expect(seenBy(third, source)).not.toContain(' down');
      return allSee(unknown);
    });
    // A member that restarts has no record of the host.
    mesh.kill(third.number);
    await mesh.restart(third.number);
    await mesh.advance(60_000);
    expect([seenBy(standby, source), seenBy(third, source)]).toEqual([unknown, unknown]);
    expect(volumeOn(third)).toMatchObject({ isHostResponding: true, detail: expect.stringContaining('agent is down') });
    expect(JSON.stringify([volumeOn(third), eventsOn(third, 'app.unplaced')])).not.toMatch(LOSES_DATA);

    await mesh.until('an alert', () => messages.join().includes(`The agent on ${source.name} is down`), 120_000);
    expect(messages.join()).not.toMatch(/volume failover|no ready replicas|was lost|not recovered/);

    cutPower(mesh, source);
    await mesh.until('it is lost', () => allSee('host down (lost), app down, stack down'));
    const { detail, standby: copy } = volumeOn(third);
    expect(detail).toContain(`lose the writes after ${copy?.takenAt} (shoal volume failover team/data)`);
    await mesh.until('a second alert', () => /was lost.*lose those writes/.test(messages.join()), 120_000);
    await boot(mesh, source);
    await mesh.until('it is back', () => allSee('host healthy (undefined), app healthy, stack healthy'));
  }));

it('neither fails over nor advises it while only Docker is down', () =>
  onMesh({ hosts: 3 }, async (mesh) => {
    const { source, third } = await withStandby(mesh, true);
    source.engine.freeze();
    await mesh.advance(120_000);
    expect(seenBy(third, source)).toBe('host degraded (docker-down), app unknown, stack unknown');
    expect(volumeOn(third)).toMatchObject({ hostName: source.name, detail: expect.stringContaining('restart docker') });
    expect(JSON.stringify(volumeOn(third))).not.toMatch(LOSES_DATA);
  }));
