import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { loadProject } from '../../../../protocol/compose/load-project.ts';
import { memoryFiles } from '../../../../protocol/compose/memory-files.ts';

const key = fc.constantFrom(
  ...'web build ports volumes secrets networks depends_on extends env_file environment command extra_hosts'.split(' '),
  ...'healthcheck deploy gpus test source target type path file service external name << __proto__'.split(' '),
);
const syntax = fc.constantFrom(
  ...'[]{}:,-?#|>"\'\\$=/~%\n\t ',
  ': ',
  '- ',
  '&a ',
  '*a ',
  '!reset ',
  '!!binary ',
  '!!set ',
  '\n---\n',
  '80',
);
const noise = fc.string({ unit: fc.oneof(key, syntax, syntax) });
const { value } = fc.letrec<{ value: string }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.oneof(
      key,
      noise,
      noise.map((text) => JSON.stringify(text)),
    ),
    fc.array(tie('value'), { maxLength: 2 }).map((items) => `[${items}]`),
    fc.array(fc.tuple(key, tie('value')), { maxLength: 2 }).map((pairs) => `{${pairs.map((pair) => pair.join(': '))}}`),
  ),
}));
const service = fc.tuple(key, value).map((pair) => `services:\n  web:\n    image: a\n    ${pair.join(': ')}`);
const file = fc.oneof(
  service,
  service,
  value,
  value.map((text) => `include: ${text}`),
);

it('returns either a project or an error for any files', async () => {
  const texts = fc.record(
    { 'compose.yaml': file, 'compose.override.yaml': file, web: noise },
    { requiredKeys: ['compose.yaml'] },
  );
  await fc.assert(
    fc.property(texts, (files) => {
      const { project, notices } = loadProject({
        files: memoryFiles(files),
        workingDirectory: '/project',
        composeFiles: [],
        variables: {},
      });
      expect(project === undefined).toBe(notices.some(({ level }) => level === 'error'));
    }),
    { numRuns: 1_000 },
  );
});
