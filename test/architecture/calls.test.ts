import { expect, it } from 'vitest';
import { codeOf, sourcesIn } from './import-graph.ts';

/** Matches a use of the transport's untyped methods, and a dependency on them. */
const RAW_USE =
  /transport\s*\??\.(call|handle)\b|\b(openStream|handleStream|makeCall|CallHandler|StreamHandler)\b|\bTransport(, |\[)[^>\]]*'(call|handle)'/;

it('modules call other hosts only through defineCall and Calls', () => {
  const files = sourcesIn('agent').filter(
    (file) => !/^agent\/(cli\/|foundation\/mesh\/(libp2p\/|transport))/.test(file),
  );
  expect(files.filter((file) => RAW_USE.test(codeOf(file)))).toEqual([
    'agent/foundation/mesh/calls.ts',
    'agent/foundation/mesh/worker/relay.ts',
  ]);
});
