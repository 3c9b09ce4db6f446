import { expect, it } from 'vitest';
import { recordKinds } from '../../../agent/daemon/modules.ts';
import { createRecordValidator } from '../../../agent/foundation/catalog/record-validator.ts';
import { migrateSaved, migrateValue } from '../../../agent/foundation/migrations/core/migrate.ts';
import { formatMessage } from '../../../protocol/messages/message.ts';
import { buildsWithSamples, readSamples, type Sample } from '../../framework/released-data.ts';

// See "Change a format" in CONTRIBUTING.md. Never change a sample: add a migration.

const builds = buildsWithSamples();
const violationOf = createRecordValidator(recordKinds);

/** Returns why a sample does not read. Each is migrated alone, because they come from different meshes. */
function faultsOf({ key, value }: Sample): string[] {
  const entry = { key, value: migrateValue(key, value) };
  const changes = migrateSaved([entry], () => false);
  const records = [...(changes.some((change) => change.key === key) ? [] : [entry]), ...changes];
  const kept = records.filter((record) => record.value !== undefined);
  if (kept.length === 0) return [`${key}: the migrations delete it`];
  return kept.flatMap((record) => {
    const violation = violationOf(record.key, record.value);
    return violation === undefined ? [] : `${record.key}: ${formatMessage(violation)}`;
  });
}

it('has the samples of the first builds', () => {
  expect(builds).toEqual(expect.arrayContaining(['2a4294e8f', '0464d136c']));
});

it('has a sample of every record kind. Add that of a new kind with scripts/record-samples.ts', () => {
  const sampled = new Set(builds.flatMap((build) => Object.keys(readSamples(build))));
  expect(recordKinds.map(({ name }) => name).filter((name) => !sampled.has(name))).toEqual([]);
});

it.each(builds)('reads every record that %s has stored', (build) => {
  expect(Object.values(readSamples(build)).flat().flatMap(faultsOf)).toEqual([]);
});
