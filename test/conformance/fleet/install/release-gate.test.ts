/** Tests `scripts/test --all` in a small repository with stand-ins for its programs, because the real ones take many hours. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { GATE_PATH } from '../../../ledger/gate.ts';
import { ALERTS, SmallRepository, VOLUMES, ZONES } from './small-repository.ts';

const MAIN = join(import.meta.dirname, '../../../ledger/release.ts');
/** The seed in the file `failing` fails. Like the real one, it needs the packages that `scripts/test` installs. */
const SIMULATE = `#!/bin/sh
[ -e node_modules ] || exit 1
failures=; for seed; do [ "$seed" != "$(cat failing)" ] || failures='{"signature":"data survives","seeds":['$seed']}'; done
printf '{\\n"virtualMinutes":60,"counts":{"API calls":100,"fault freeze":2},"failures":[%s]\\n}\\n' "$failures"
`;
const PLANT = `#!/bin/sh
echo '{"'$1'":{"scripted":{"commit":"'$(git rev-parse HEAD)'"'$(cat caught)'}}}' >"\${0%/*}/../test/planted/results.json"
`;

let repository: SmallRepository;
const read = (path: string) => readFileSync(join(repository.root, path), 'utf8');

function runGate(minutes = 'Infinity') {
  const { status, stdout } = spawnSync(process.execPath, [MAIN, minutes], { cwd: repository.root, encoding: 'utf8' });
  const steps = stdout.match(/^.+(?= (passed|FAILED) in \d+ s)/gm) ?? [];
  return {
    status,
    stdout,
    steps: steps.filter((step) => !step.startsWith('seeds ')),
    batches: steps.filter((step) => step.startsWith('seeds ')).length,
  };
}

beforeEach(() => {
  repository = new SmallRepository();
  repository.commit({
    'package.json': '{"version":"1.2.3"}',
    'CHANGELOG.md': '## 1.2.3 (not released yet)\n',
    'docs/testing.md': '<!-- generated: gate -->\n\n<!-- generated: totals -->\n',
    '.ci/run': '#!/bin/sh\n',
    'scripts/simulate': SIMULATE,
    'scripts/plant': PLANT,
    'scripts/record-release': '#!/bin/sh\necho recorded',
    'test/planted/faults/data-lost.patch': '',
    failing: '',
    caught: ',"caughtBy":"a-test"',
  });
  return () => repository.remove();
});

it('runs everything once, and ends with the recordings, a dated changelog and its figures', () => {
  const first = runGate();
  expect(first).toMatchObject({
    status: 0,
    batches: 30,
    steps: ['planted data-lost', VOLUMES, ALERTS, ZONES, '.ci/run'],
  });
  expect(first.stdout).toMatch(/^recorded$.*^cluster files +3 +0 +0 /ms);
  expect(read('CHANGELOG.md')).toMatch(/^## 1\.2\.3 \(\d{4}-\d\d-\d\d\)\n$/);
  expect(read('docs/testing.md')).toContain('3,000 API calls during 60 faults, in 30 hours');
  repository.commit({});
  expect(runGate()).toMatchObject({ status: 0, batches: 0, steps: [] });
});

it('runs only the area of a fix and CI again', () => {
  repository.commit({ [ALERTS]: 'failed' });
  const failed = runGate();
  expect(failed).toMatchObject({ status: 1, steps: ['planted data-lost', VOLUMES, ALERTS, ZONES] });
  expect(failed.stdout).not.toContain('recorded');
  repository.commit({ [ALERTS]: 'passed', 'agent/traffic/dns.ts': '' });
  expect(runGate()).toMatchObject({ status: 0, batches: 0, steps: [ALERTS, ZONES, '.ci/run'] });
  repository.commit({ 'agent/images/registry.ts': '' });
  expect(runGate('0').status).toBe(1);
  expect(runGate()).toMatchObject({ status: 0, steps: ['.ci/run'] });
});

it('counts no pass from before the candidate', () => {
  runGate();
  repository.commit({ 'package.json': '{"version":"1.3.0"}', 'CHANGELOG.md': '## 1.3.0\n' });
  expect(runGate()).toMatchObject({
    status: 0,
    batches: 30,
    steps: ['planted data-lost', VOLUMES, ALERTS, ZONES, '.ci/run'],
  });
});

it('needs a failed seed to pass and to be a regression, and does not start the count again', () => {
  const candidate = repository.commit({ failing: '1042' });
  const totals = { seconds: 0, virtualMinutes: 0, requests: 0, faults: 0 };
  const seeds = { first: 1_000, played: 0, failed: [], fixed: [], ...totals };
  writeFileSync(join(repository.root, GATE_PATH), JSON.stringify({ version: '1.2.3', candidate, seeds, ci: {} }));
  expect(runGate()).toMatchObject({ status: 1, stdout: expect.stringMatching(/^new seeds +299 +1 +0 /m) });
  repository.commit({ failing: '' });
  expect(runGate()).toMatchObject({ status: 1, stdout: expect.stringContaining('Commit its scenario') });
  repository.commit({ 'test/mixed/regressions/rows.json': '{"layout":{"seed":1042}}' });
  expect(runGate()).toMatchObject({ status: 0, batches: 0, steps: ['seed 1042', '.ci/run'] });
});

it('fails while a planted fault is missed', () => {
  repository.commit({ caught: '' });
  expect(runGate()).toMatchObject({ status: 1, stdout: expect.stringMatching(/^planted faults +0 +1 /m) });
});
