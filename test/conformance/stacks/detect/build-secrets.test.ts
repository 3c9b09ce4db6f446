import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it } from 'vitest';
import { secretSetupOf } from '../../../../protocol/stacks/build-inputs.ts';

it('a shell gets secrets as variables, whatever they contain', () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/shoal-`);
  writeFileSync(`${folder.path}/npm-token`, 'a "b" $(c)\n');
  const exports = secretSetupOf(['npm-token', 'npmrc', 'path']).exports.replaceAll(
    'cat /run/secrets',
    `cat ${folder.path}`,
  );
  const output = execFileSync('sh', ['-ec', `${exports}printenv NPM_TOKEN NPM_CONFIG_USERCONFIG`]);
  expect(String(output)).toBe('a "b" $(c)\n/run/secrets/npmrc\n');
});
