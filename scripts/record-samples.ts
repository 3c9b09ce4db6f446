// Runs simulations, and adds samples of the catalog records that their agents store to test/released-data/BUILD/records.json.
// It adds only records that show something new, and never changes or removes a sample.
//
//   node scripts/record-samples.ts [--commit COMMIT] [-- ARGUMENTS OF VITEST]

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import manifest from '../package.json' with { type: 'json' };
import { builtCommit } from '../test/framework/built-commit.ts';
import { readSamples, type Sample, writeSamples } from '../test/framework/released-data.ts';
import { chooseSamples } from './record.d/choose-samples.ts';

const { values, positionals } = parseArgs({ options: { commit: { type: 'string' } }, allowPositionals: true });
const build = values.commit ?? manifest.version;
const checkout = values.commit === undefined ? resolve(import.meta.dirname, '..') : await builtCommit(values.commit);

// The build's own code says which kinds it has, and which records it can read.
const { recordKinds }: typeof import('../agent/daemon/modules.ts') = await import(
  join(checkout, 'agent/daemon/modules.ts')
);
const { createRecordValidator }: typeof import('../agent/foundation/catalog/record-validator.ts') = await import(
  join(checkout, 'agent/foundation/catalog/record-validator.ts')
);

/** Returns the records that the simulations have stored, without those that a test has damaged on purpose. */
function runSimulations(): Sample[] {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'shoal-samples-'));
  const env = {
    ...process.env,
    NODE_OPTIONS: `--import ${join(import.meta.dirname, 'record.d/collect-records.ts')}`,
    SHOAL_COLLECT_FROM: checkout,
    SHOAL_COLLECT_INTO: folder.path,
  };
  const options = { cwd: checkout, env, stdio: 'inherit' } as const;
  execFileSync(process.execPath, [join(import.meta.dirname, 'record.d/store-rare-records.ts')], options);
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--project=sim', '--project=mixed', ...positionals];
  const { status } = spawnSync(process.execPath, vitest, options);
  // What a failed test has stored is still a record of this build.
  process.exitCode = status ?? 1;
  const violationOf = createRecordValidator(recordKinds);
  return readdirSync(folder.path)
    .flatMap((file) => readFileSync(join(folder.path, file), 'utf8').trimEnd().split('\n'))
    .map((line): Sample => JSON.parse(line))
    .filter(({ key, value }) => violationOf(key, value) === undefined);
}

const longestFirst = recordKinds.toSorted((a, b) => b.name.length - a.name.length);
const collected = Map.groupBy(runSimulations(), ({ key }) => longestFirst.find((kind) => kind.owns(key)));
const samples = { ...readSamples(build) };
for (const [kind, candidates] of collected) {
  // The version that has lost a conflict is stored under a key of no kind, with the schema of the original.
  if (kind === undefined) continue;
  const kept = samples[kind.name] ?? [];
  samples[kind.name] = [...kept, ...chooseSamples(kind.schema, kept, candidates)];
}
writeSamples(build, samples);

const missing = recordKinds.map(({ name }) => name).filter((name) => samples[name] === undefined);
console.log(
  `${build} has samples of ${recordKinds.length - missing.length} of its ${recordKinds.length} record kinds.`,
);
if (missing.length > 0) console.log(`Missing: ${missing.join(', ')}`);
