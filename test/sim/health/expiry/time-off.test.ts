import { expect, it } from 'vitest';
import { outagesRecord } from '../../../../agent/stacks/deploys/records.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';
import { DAY_MS, passDays } from '../../framework/passing-time.ts';
import { stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { boot, cutPower } from '../../storage/standbys/scenario.ts';
import { messagesOn, problemsOn, SETTLE_MS, turnOffFor } from './expiry-scenario.ts';

const HOUR_MS = 3_600_000;
const shopOn = (mesh: MemoryMesh) => mesh.host(1).platform.stacks.get('shop')?.item;
const daysLeft = (mesh: MemoryMesh) =>
  Math.round((Date.parse(shopOn(mesh)?.bin?.expiresAt ?? '') - mesh.clock.nowMs()) / DAY_MS);

const withBin = (hosts: number, play: (mesh: MemoryMesh) => Promise<void>) =>
  onMesh({ hosts, latencyMs: 2 }, async (mesh) => {
    await stackOn(mesh).up({ web: 'volumes: ["one:/data"]' });
    await deployed(mesh, 1, { kind: 'stack.delete', stack: 'shop', toBin: true, volumes: true });
    await play(mesh);
  });

it('does not count in the bin the time during which the whole mesh was off', () =>
  withBin(3, async (mesh) => {
    await turnOffFor(mesh, 40, 30_000);
    expect(daysLeft(mesh)).toBe(7);
    await passDays(mesh, 3, 3);
    await turnOffFor(mesh, 10, 30_000);
    expect(daysLeft(mesh)).toBe(4);
    await passDays(mesh, 3.9, 4);
    expect(shopOn(mesh)?.status).toBe('in-bin');
    await passDays(mesh, 0.2);
    await mesh.until('the stack is deleted', () => shopOn(mesh) === undefined);

    const written = () => mesh.host(1).services.catalog.get(outagesRecord.key())?.revision;
    const last = written();
    await passDays(mesh, 2);
    expect(written()).toBe(last);
  }));

it('counts the time during which any member ran, and a restart of all', () =>
  withBin(3, async (mesh) => {
    for (const host of mesh.hosts) {
      cutPower(mesh, host);
      await mesh.advance(20_000);
      await passDays(mesh, 2, 2);
      await boot(mesh, host);
      await mesh.advance(10_000);
    }
    await turnOffFor(mesh, 0, 20_000);
    expect(daysLeft(mesh)).toBe(1);
  }));

it('keeps the time of more outages than its record can list', () =>
  withBin(1, async (mesh) => {
    for (let count = 0; count < 66; count++) await turnOffFor(mesh, 1, 2_000);
    expect(daysLeft(mesh)).toBe(7);
  }));

it('sends one message for any number of missed cron runs, which ends when a run succeeds', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const messages = await messagesOn(mesh);
    const { replicas: _, ...job } = deployOf('report', 1, { command: ['true'] });
    await deployed(mesh, 1, { ...job, schedule: '@hourly' });
    mesh.clock.sleep(HOUR_MS - (mesh.clock.nowMs() % HOUR_MS) + HOUR_MS / 2);
    await turnOffFor(mesh, 2);
    await turnOffFor(mesh, 1);
    expect(problemsOn(mesh)).toEqual([expect.stringContaining('Cron job team/report has missed its run')]);
    expect(messages).toEqual(['firing job.missed']);
    mesh.clock.sleep(HOUR_MS - (mesh.clock.nowMs() % HOUR_MS));
    await mesh.advance(SETTLE_MS);
    expect(messages).toEqual(['firing job.missed', 'resolved job.missed']);
  }));

it('has no problem with a cron run that its policy skips', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const { replicas: _, ...job } = deployOf('report', 1);
    await deployed(mesh, 1, { ...job, schedule: '* * * * *' });
    const states = () =>
      mesh
        .host(1)
        .platform.runs({ stack: 'team' })
        .map(({ state }) => state);
    await mesh.until('a skipped run', () => states().includes('skipped'), 180_000);
    expect(problemsOn(mesh)).toEqual([]);
  }));
