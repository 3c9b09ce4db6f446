import { expect, it } from 'vitest';
import { codeOf, sourcesIn } from './import-graph.ts';

// Node.js never removes the listener that `connect({ signal })` adds, so a signal that lasts keeps every such socket in memory.
it('no socket gets its signal from connect(), instead of from addAbortSignal()', () => {
  const found = ['agent', 'protocol']
    .flatMap(sourcesIn)
    .filter((file) => /\b(connect|createConnection)\(\{[^;]*?\bsignal\b[^;]*?\}\)/.test(codeOf(file)));
  expect(found).toEqual([]);
});
