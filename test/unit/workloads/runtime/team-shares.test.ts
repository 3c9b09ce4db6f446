import { Value } from 'typebox/value';
import { expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { entryBytesOf } from '../../../../agent/workloads/placement/core/entry-bytes.ts';
import { newContainer } from '../../../../agent/workloads/runtime/core/container.ts';
import { report } from '../../../../agent/workloads/runtime/core/report.ts';
import { encodeRecord } from '../../../../agent/workloads/runtime/encode-record.ts';
import { Supervisor } from '../../../../agent/workloads/runtime/supervisor.ts';
import type { ContainerId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { type ContainerState, HostRecord } from '../../../../protocol/schemas/foundation/host.ts';
import { HostWorld } from './host-world.ts';
import { identityWith } from './identity.ts';

const teamOf = (stack: string) => stack;
const at = new Date(0).toISOString();
const empty = (await new HostWorld().started()).agent.record();

function crashing(stack: string, character: string, identity = identityWith()): ContainerState {
  return {
    ...report(newContainer({ ...identity, stack })),
    engineId: 'e'.repeat(64),
    specHash: 'f'.repeat(64),
    hostname: 'h'.repeat(63),
    reason: { code: 'container-exited', detail: character.repeat(4_096) },
    lastCrash: { at, detail: character.repeat(256) },
  };
}

function published(containers: ContainerState[]): ContainerState[] {
  const json = encodeRecord({ ...empty, containers }, teamOf);
  expect(Buffer.byteLength(json)).toBeLessThanOrEqual(limits.hostRecordBytes);
  expect(Value.Check(HostRecord, JSON.parse(json))).toBe(true);
  return JSON.parse(json).containers;
}

it.each(['中', '\u0001'])('shortens only the texts of the team that fills the record with %j', (character) => {
  const blue = crashing('blue', 'x');
  const containers = published([blue, ...Array(100).fill(crashing('red', character))]);
  expect(containers).toHaveLength(101);
  expect(containers[0]).toEqual(blue);
});

it.each([0, 16])('fits all that teams can claim, and all ended containers, with %i aliases per network', (count) => {
  const networks = Array(16).fill({
    name: 'n'.repeat(63),
    aliases: Array.from({ length: count }, (_, index) => `${index}`.padEnd(253, 'a')),
  });
  const identity = identityWith({ image: 'i'.repeat(512), networks });
  const entry = crashing('red', '"', identity);
  const claimed = Math.floor((limits.hostRecordBytes * 2) / 3 / entryBytesOf(identity, identity.spec));
  const containers = published([...Array(claimed).fill(entry), ...Array(132).fill({ ...entry, phase: 'completed' })]);
  expect(containers[0]?.networks).toEqual(networks);
});

it.each([
  ['failed', 32],
  ['completed', 100],
] as const)("keeps a team's %s container while another team ends many", (phase, kept) => {
  const ignore = () => {};
  const supervisor = new Supervisor({
    clock: new FakeClock(),
    teamOf,
    perform: ignore,
    free: ignore,
    timelineEvent: ignore,
    changed: ignore,
    onStep: ({ lifecycle }) => lifecycle.phase !== 'removing' && Object.assign(lifecycle, { phase, engineId: 'e' }),
  });
  for (let index = 0; index < 150; index++)
    supervisor.add({ ...identityWith(), containerId: `ct_${index}` as ContainerId, stack: index ? 'red' : 'blue' });
  const ended = supervisor.containers.filter(({ lifecycle }) => lifecycle.phase === phase);
  expect(ended.map(({ identity }) => identity.stack)).toEqual(['blue', ...Array(kept - 1).fill('red')]);
});
