import Value from 'typebox/value';
import { it, onTestFinished } from 'vitest';
import { recordKinds } from '../../../../agent/daemon/modules.ts';
import type { AnyRecordKind, KeyPrefix } from '../../../../agent/foundation/catalog/core/record-kind.ts';
import { activeFeatureRecords } from '../../../../agent/foundation/hosts/records.ts';
import { hashHex } from '../../../../agent/foundation/lib/core/hash.ts';
import { newCatalog } from '../../../../agent/foundation/mesh/core/records/catalog.ts';
import { draft } from '../../../../agent/foundation/mesh/core/records/draft.ts';
import { isKey } from '../../../../agent/foundation/mesh/core/records/keys.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf } from '../../framework/agent-scenario.ts';
import { VICTIM } from '../access/api-scenario.ts';
import { FuzzedMesh } from '../access/fuzzed-mesh.ts';
import { mutationsOf, validValue } from '../access/mutations.ts';

// Writes records as a faulty member could: some that break their schema, and some that fit it but make no sense.

const VALUES_PER_KIND = process.env.SHOAL_TEST_LONG ? 150 : 4;
/** Restarts take most of the time, so kinds share them. */
const KINDS_PER_MESH = process.env.SHOAL_TEST_LONG ? 1 : 6;

/** Returns a record of the mesh, or else invents one, whose key consists of up to three of its values. */
function exampleOf(mesh: MemoryMesh, kind: AnyRecordKind): { readonly key: string; readonly value: unknown } {
  const [stored] = mesh.host(1).services.catalog.list(`${kind.name}/` as KeyPrefix<unknown>);
  if (stored !== undefined) return stored;
  const value = validValue(kind.schema);
  const parts = ['', ...[VICTIM, ...Object.values(Object(value))].map((part) => `/${part}`)];
  const keys = parts
    .flatMap((a) => parts.flatMap((b) => parts.map((c) => kind.name + a + b + c)))
    .filter((key) => isKey(key) && kind.owns(key));
  return { key: keys.find((key) => kind.belongsAt(key, value, String)) ?? keys[0] ?? '', value };
}

async function write(mesh: MemoryMesh, key: string, value: string | undefined): Promise<void> {
  const { id, services } = mesh.host(1);
  const drafted = draft(newCatalog(), [{ key, value }], id, mesh.clock.nowMs() + 1);
  // The mesh itself refuses some, such as a value that is too large.
  if (drafted.ok) void services.catalog.commit(drafted.records).catch(() => undefined);
  await mesh.clock.advance(2_000);
}

/** Returns the values to write at an example key of a kind, and the one to restore. */
function valuesOf(mesh: MemoryMesh, kind: AnyRecordKind) {
  const { key, value } = exampleOf(mesh, kind);
  const senseless = [...mutationsOf(kind.schema, value)]
    .map((each) => ({ ...each, order: hashHex(`${each.pointer}${String(each.corrupt).slice(0, 40)}`) }))
    .sort((a, b) => a.order.localeCompare(b.order))
    .values()
    .filter((each) => Value.Check(kind.schema, each.value))
    .take(VALUES_PER_KIND);
  const wrong = [{}, value, ...senseless.map((each) => each.value)].map((each) => JSON.stringify(each));
  return { key, wrong, original: mesh.host(1).services.catalog.record(key)?.value };
}

// An agent is meant to refuse to start in a mesh that uses a feature which it lacks.
const harmless = recordKinds.filter((kind) => kind !== activeFeatureRecords);
// The kinds of a batch are far apart in the list, so that a broken record rarely hides another.
const batchCount = Math.ceil(harmless.length / KINDS_PER_MESH);
const batches = Array.from({ length: batchCount }, (_, batch) =>
  harmless.filter((_, index) => index % batchCount === batch),
);

it.each(batches.map((kinds) => [kinds.map(({ name }) => name).join(', '), kinds] as const))(
  'no record of %s stops an agent, or keeps it from starting',
  async (_, kinds) => {
    const fuzzed = new FuzzedMesh();
    onTestFinished(() => fuzzed.stop());
    await fuzzed.reset();
    const { mesh } = fuzzed;
    mesh.checksInvariants = false;
    const values = kinds.map((kind) => valuesOf(mesh, kind));
    for (let round = 0; values.some(({ wrong }) => round < wrong.length); round++) {
      for (const { key, wrong } of values) if (round < wrong.length) await write(mesh, key, wrong[round]);
      mesh.kill(1);
      await mesh.restart(1);
      await mesh.advance(6_000);
    }
    for (const { key, original } of values) await write(mesh, key, original);
    await deployed(mesh, 1, deployOf('bystander', 1));
  },
);
