import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { formatNotice } from '../../../../protocol/compose/format-notice.ts';
import type { StackPlan } from '../../../../protocol/schemas/stacks/stack.ts';
import { RealCluster } from '../../../framework/real-cluster.ts';
import { waitFor } from '../../../framework/wait.ts';
import { acceptedDifferences } from './accepted-differences.ts';
import {
  allOf,
  hashProbes,
  loadProbeImages,
  probeStack,
  RECORDING,
  type Recording,
  stackNames,
} from './probe-suite.ts';

const recording: Recording = JSON.parse(readFileSync(RECORDING, 'utf8'));

it('has a recording of the current probes', () => {
  expect(recording.probesHash, 'Run scripts/record-compose.ts').toBe(hashProbes());
});

it('accepts exactly the differences that the support matrix lists', () => {
  const reference = readFileSync(new URL('../../../../docs/reference/compose.md', import.meta.url), 'utf8');
  const section = reference.split('\n## ').find((text) => text.startsWith('Differences from Docker Compose')) ?? '';
  const [_heading, ...topics] = [...section.matchAll(/^\| (.+?) \|/gm)].map(([, topic]) => topic);
  expect(new Set(topics)).toEqual(new Set(acceptedDifferences.map(({ topic }) => topic)));
});

it('accepts no value that Docker Compose has too', () => {
  for (const { stack, observed } of acceptedDifferences) {
    expect(stackNames).toContain(stack);
    const recorded = allOf(recording.stacks[stack] ?? {});
    expect(Object.keys(observed).filter((key) => observed[key] === recorded[key])).toEqual([]);
  }
});

describe('containers on three hosts', () => {
  let cluster: RealCluster;

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'x', hosts: 3, memory: '8g' });
    await loadProbeImages(cluster);
  });
  afterAll(() => cluster?.down());

  it.concurrent.for(stackNames)('see what they see under Docker Compose: %s', async (name, { expect }) => {
    const recorded = recording.stacks[name] ?? {};
    const accepted = acceptedDifferences.filter(({ stack }) => stack === name);
    const differing = Object.fromEntries(accepted.flatMap(({ observed }) => Object.entries(observed)));
    const expected = { ...allOf(recorded), ...differing };
    const onlyInShoal = Object.keys(differing).filter((key) => !(key in allOf(recorded)));
    const notices: string[] = [];

    const result = await probeStack(name, {
      perform: async (phase, prefix) => {
        const shoal = (...args: string[]) => cluster.host(1).exec(...prefix, 'shoal', 'stack', ...args);
        if (phase === 'down') return shoal('rm', name, '--purge', '--yes');
        const [firstLine = ''] = (await shoal('deploy', name, '--json')).split('\n');
        const plan: StackPlan = JSON.parse(firstLine);
        return notices.push(...plan.notices.map(formatNotice));
      },
      settle: (phase, read) => {
        const awaited = [...Object.keys(recorded[phase] ?? {}), ...onlyInShoal];
        const isComplete = (seen = read()) => awaited.every((key) => key in seen || expected[key] === undefined);
        // After a timeout, the comparison shows what is missing.
        return waitFor('all observations', isComplete, 120_000).catch(() => undefined);
      },
    });

    expect.soft(allOf(result)).toEqual(expected);
    for (const { topic, notice = '' } of accepted) expect.soft(notices.join('\n'), topic).toContain(notice);
  });
});
