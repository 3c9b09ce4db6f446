import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { LEDGER_PATH } from '../../../ledger/ledger.ts';

/** Each test file contains the status of its one test. */
const RUNNER = `#!/bin/sh
touch node_modules
[ "$1" = --file ] || exit 0
status=$(cat "$2")
[ "$status" != hangs ] || { touch ../started; exec sleep 600; }
echo '{"testResults":[{"assertionResults":[{"title":"works","fullName":"it works","status":"'$status'"}]}]}' >"$SHOAL_TEST_REPORT"
[ "$status" != failed ]
`;
export const ALERTS = 'test/cluster/health/alerts.test.ts';
export const VOLUMES = 'test/cluster/storage/volumes.test.ts';
export const ZONES = 'test/cluster/traffic/zones.test.ts';

/** A git repository with three test files outside CI, and a stand-in for `scripts/test`. It has no commit yet. */
export class SmallRepository {
  readonly root = mkdtempSync(join(tmpdir(), 'shoal-ledger-'));

  constructor() {
    this.#git('init', '--quiet');
    const tests = { [ALERTS]: 'passed', [VOLUMES]: 'passed', [ZONES]: 'passed', 'test/unit/fast.test.ts': 'passed' };
    this.write({ ...tests, '.gitignore': '.cache', 'scripts/test': RUNNER, [LEDGER_PATH]: '{}' });
  }

  write(files: Record<string, string>): void {
    for (const [path, content] of Object.entries(files)) {
      mkdirSync(dirname(join(this.root, path)), { recursive: true });
      writeFileSync(join(this.root, path), content, { mode: 0o755 });
    }
  }

  /** Commits these files and all other changes, and returns the short ID. */
  commit(files: Record<string, string>): string {
    this.write(files);
    this.#git('add', '.');
    this.#git('commit', '--quiet', '--message', 'Change');
    return this.#git('rev-parse', '--short=9', 'HEAD').trim();
  }

  remove(): void {
    rmSync(this.root, { recursive: true });
  }

  #git(...args: string[]): string {
    const options = { cwd: this.root, encoding: 'utf8' } as const;
    return execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@test', ...args], options);
  }
}
