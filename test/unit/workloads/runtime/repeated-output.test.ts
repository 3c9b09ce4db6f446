import { expect, it } from 'vitest';
import { withoutRepeats } from '../../../../protocol/workloads/crash-loop.ts';

it.each([
  ['three runs', 'start\nerror\nstart\nerror\nstart\nerror\n', 'start\nerror'],
  ['a first run that was cut', 'ad\nerror\nstart\nload\nerror', 'start\nload\nerror'],
  ['runs that differ', 'start\nerror 1\nstart\nerror 2', 'start\nerror 1\nstart\nerror 2'],
  ['no output', '', ''],
])('keeps each distinct run of %s', (_, output, kept) => expect(withoutRepeats(output)).toBe(kept));
