import { expect, it } from 'vitest';
import { loadProject } from '../../../../protocol/compose/load-project.ts';
import { memoryFiles } from '../../../../protocol/compose/memory-files.ts';
import { findIllFormed } from '../../../../protocol/foundation/find-ill-formed.ts';

it('finds a lone surrogate at any depth, and accepts a whole pair', () => {
  const nested = (text: string) => JSON.parse(`${'['.repeat(50_000)}"${text}"${']'.repeat(50_000)}`);
  expect(findIllFormed(nested('\\ud83d\\udc1f'))).toBeUndefined();
  expect(findIllFormed(nested('\\udc1f\\ud83d'))).toBe('/0'.repeat(50_000));
});

it.each([
  ['a: "\\ud800"', ['loader.ill-formed']],
  ['"\\U0000DC00": b', ['loader.ill-formed']],
  ['a: "\\ud83d\\udc1f"', []],
])('a Compose file with the label %s has the errors %j', (label, codes) => {
  const files = memoryFiles({ 'compose.yaml': `services: {web: {image: a, labels: {${label}}}}` });
  const options = { workingDirectory: '/project', composeFiles: [], variables: {}, profiles: [], name: 'shop' };
  expect(loadProject({ files, ...options }).notices.map(({ codedDetail }) => codedDetail?.code)).toEqual(codes);
});
