import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readFileOrDirectory } from '../../../agent/cli/local-directory.ts';
import { parseConfigFile } from '../../../agent/cli/parse/config-file.ts';

it('a local directory is refused: x is not a regular file', () => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'shoal-directory-'));
  execFileSync('mkfifo', [join(root.path, 'x')]);
  expect(() => parseConfigFile(`${root.path}:/etc/app`, readFileOrDirectory)).toThrow('x is not a regular file');
});
