import { expect, it } from 'vitest';
import { parseSpecFile } from '../../../agent/cli/parse/spec-file.ts';
import { specDocument } from '../../../console/screens/workloads/apps/spec-document.ts';
import { writeYaml } from '../../../console/screens/workloads/deploy/yaml.ts';
import type { StoredSpec } from '../../../protocol/schemas/workloads/version.ts';

const spec: StoredSpec = {
  image: 'nginx:1',
  memoryBytes: 100_000_001,
  cpuMilli: 250,
  env: { KEY: 'hush', PORT: '80' },
  files: [{ path: '/a', mode: '0644', sha256: 'a'.repeat(64), sizeBytes: 1 }],
  sidecars: [{ name: 'proxy', image: 'proxy:1', memoryReservationBytes: 2 ** 26, env: { TOKEN: 'hush' } }],
};

it('writes YAML that the CLI reads as the same spec', async () => {
  const yaml = writeYaml(specDocument(spec, true));
  expect(await parseSpecFile(yaml, 'web.yaml', () => expect.unreachable())).toEqual({ spec });
});

it('masks the variables of all containers', () => {
  const yaml = writeYaml(specDocument(spec, false));
  expect(yaml).toContain('TOKEN');
  expect(yaml).not.toContain('hush');
});
