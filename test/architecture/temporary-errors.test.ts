import { expect, it } from 'vitest';
import { errors, outageOf } from '../../protocol/errors.ts';
import { codeOf, sourcesIn } from './import-graph.ts';

const temporaryCodes = Object.keys(errors).filter((code) => outageOf(code) !== undefined);

/** Finds the arrays, and the chains of comparisons, that name several temporary codes. */
function listsIn(code: string): string[] {
  const lists = code.match(/\[(\s*'[a-z-]+',?)+\s*\]|([\w.?]+ [!=]== '[a-z-]+'\s*(\|\||&&)?\s*){2,}/g) ?? [];
  return lists.filter((list) => temporaryCodes.filter((each) => list.includes(`'${each}'`)).length > 1);
}

/** The files whose lists answer another question. */
const allowed = {
  'agent/foundation/audit/core/attempt.ts': 'whether a request may have taken effect',
};

it.each([
  ["['timeout', 'not-ready']", 1],
  ["error.code === 'timeout' || error.code === 'host-unreachable'", 1],
  ["['timeout', 'conflict']", 0],
])('%s has %i lists', (code, count) => {
  expect(listsIn(code)).toHaveLength(count);
});

it('only protocol/errors.ts says which errors are temporary', () => {
  const files = ['agent', 'console'].flatMap(sourcesIn).filter((file) => listsIn(codeOf(file)).length > 0);
  expect(files).toEqual(Object.keys(allowed));
});

it("only the code that reads a user's cancel creates an error with the code `cancelled`", () => {
  const files = sourcesIn('agent').filter((file) => /(ShoalError|problemOf)\(\s*'cancelled'/.test(codeOf(file)));
  expect(files.sort()).toEqual([
    'agent/foundation/operations/journal.ts',
    'agent/inspection/jobs/place-attempt.ts',
    'agent/stacks/builds/git-stacks/push-steps.ts',
    'agent/storage/volumes/volume-tasks.ts',
    'agent/workloads/apps/controller/deployment-driver.ts',
    'agent/workloads/apps/core/moves/evaluate-moves.ts',
    'agent/workloads/apps/core/rollouts.ts',
  ]);
});
