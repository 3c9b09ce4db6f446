import { expect, it } from 'vitest';
import { codeOf, sourcesIn } from './import-graph.ts';

/** Docker's containers can be `dead` too, and name servers `alive`. Both have a `state`, not a status. */
const COMPARISONS = [
  /(?<![sS]tate) [!=]== '(alive|suspect|dead|left)'/,
  /case '(alive|suspect|left)'/,
  /'(alive|suspect|dead|left)'[^\n\]]*\]\.includes\([^)]*[sS]tatus/,
];

it("only membership and host-status.ts compare a host's status with a literal", () => {
  const files = ['agent', 'protocol', 'console']
    .flatMap((folder) => sourcesIn(folder))
    .filter((file) => !file.startsWith('agent/foundation/mesh/core/membership/'))
    .filter((file) => COMPARISONS.some((pattern) => pattern.test(codeOf(file))));
  expect(files.sort()).toEqual(['agent/foundation/mesh/core/worker-liveness.ts', 'protocol/foundation/host-status.ts']);
});
