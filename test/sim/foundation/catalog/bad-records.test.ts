import { describe, expect, it } from 'vitest';
import { operationRecords } from '../../../../agent/foundation/catalog/records.ts';
import { eventRecords } from '../../../../agent/foundation/events/records.ts';
import { clusterRecords, hostIntentRecords, tokenRecords } from '../../../../agent/foundation/hosts/records.ts';
import { encodeJson } from '../../../../agent/foundation/mesh/codec/json.ts';
import type { CatalogRecord, Hlc } from '../../../../agent/foundation/mesh/core/records/record.ts';
import { appRecords, versionRecords } from '../../../../agent/workloads/apps/records.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, onMesh, settledAt } from '../../framework/agent-scenario.ts';

/** Builds a record, authored by h1, with a value that this agent version would never write. */
function recordOf(mesh: MemoryMesh, key: string, value: string): CatalogRecord {
  const author = mesh.host(1).id;
  const stamp = mesh.clock.nowMs().toString(16).padStart(12, '0');
  return { key, hlc: `${stamp}-00ff-${author}` as Hlc, author, deleted: false, value, ancestors: [] };
}

async function give(mesh: MemoryMesh, record: CatalogRecord): Promise<void> {
  const { transport } = mesh.host(1).agent ?? {};
  await transport
    ?.call(mesh.host(3).id, 'catalog.store', encodeJson([record]), { timeoutMs: 1_000 })
    .catch(() => undefined);
  await mesh.advance(2_000);
}

const operation = operationRecords.key('op_01J00000000000000000000000' as OperationId);
const bad: Record<string, readonly [key: string, value: string]> = {
  'an app without deployments': [appRecords.key('elsewhere', 'odd'), '{"stack":"elsewhere","name":"odd"}'],
  'an app with an invalid name': [appRecords.key('elsewhere', 'odd'), '{"name":7}'],
  'an operation with an invalid stack': [operation, '{"state":"running","stack":7}'],
  'a version without a spec': [versionRecords.key('elsewhere', 'web', 2), '{"number":2}'],
  'an event without a source': [eventRecords.key('ev_1'), '{"message":[]}'],
  'a cluster with a null selector': [clusterRecords.key('odd'), '{"name":"odd","selector":null}'],
  'a host with invalid labels': [hostIntentRecords.key('12D3KooWOdd' as never), '{"labels":[1]}'],
  'a token with an invalid expiry': [tokenRecords.key('tk_1'), '{"id":"tk_1","expiresAt":{}}'],
  'a key of no record kind': ['nonsense', '{}'],
  'a value that is not an object': [appRecords.key('elsewhere', 'odd'), '[1]'],
};

describe('one bad record', () => {
  for (const [what, [key, value]] of Object.entries(bad)) {
    it(`${what}: everything else keeps working`, async () => {
      await onMesh({ hosts: 3 }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 2));
        await give(mesh, recordOf(mesh, key, value));
        await deployed(mesh, 2, deployOf('web', 3));
        await deployed(mesh, 3, deployOf('odd', 2));
        mesh.kill(2);
        mesh.host(2).engine.crash();
        await settledAt(mesh, 'web', 3, mesh.running);
        await settledAt(mesh, 'odd', 2, mesh.running);
        const { platform } = mesh.host(1);
        expect(platform.apps('team')).toHaveLength(2);
        for (const read of [platform.operations(), platform.events(), platform.clusters(), platform.hosts()]) {
          expect(JSON.stringify(read)).not.toContain('undefined');
        }
      });
    });
  }

  it('is counted', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      await give(mesh, recordOf(mesh, appRecords.key('elsewhere', 'odd'), '{"name":7}'));
      expect(mesh.host(2).platform.apps()).toEqual([]);
      const metrics = (await Promise.all(mesh.hosts.map(({ platform }) => platform.metrics()))).join('\n');
      expect(metrics).toMatch(/^shoal_catalog_unreadable_total 1$/m);
      expect(metrics).toMatch(/^shoal_catalog_records [1-9]\d*$/m);
    });
  });
});
