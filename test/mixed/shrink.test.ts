import { expect, it } from 'vitest';
import type { Failure, Outcome } from './journal.ts';
import { type Scenario, scenarioOf, simulatedLimits } from './scenario.ts';
import { shrink } from './shrink.ts';

const failure: Failure = { signature: 'data survives: rows lost', detail: '', atMs: 1e9, phase: 'heal' };

it('keeps only the steps and the hosts that a failure needs', async () => {
  const start = scenarioOf(1, simulatedLimits);
  const needed = [3, 11, 12];
  const outcomeOf = ({ steps, layout }: Scenario): Outcome => ({
    failure: layout.hosts >= 2 && needed.every((id) => steps.some((step) => step.id === id)) ? failure : undefined,
    known: [],
    lines: [],
    idleSteps: [],
    counts: {},
    digest: '',
    durationMs: 0,
  });
  const scenario = { ...start, layout: { ...start.layout, hosts: 7 } };
  const found = await shrink({ scenario, outcome: outcomeOf(scenario), failure }, async (each) => outcomeOf(each));
  expect(found.scenario.steps.map(({ id }) => id)).toEqual(needed);
  expect(found.scenario.layout.hosts).toBe(2);
});
