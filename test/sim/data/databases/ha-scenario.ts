import { expect } from 'vitest';
import { FakePatroni } from '../../../framework/fake-patroni.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { onMesh } from '../../framework/agent-scenario.ts';
import { Databases, pullable } from './scenario.ts';

/** Runs a scenario with the database `team/db` on PostgreSQL 17, which is highly available unless `ha` is false. */
export const withHaDatabase =
  (play: (db: Databases, patroni: FakePatroni, mesh: MemoryMesh) => Promise<void>, { hosts = 3, ha = true } = {}) =>
  () =>
    onMesh(
      {
        hosts,
        latencyMs: 2,
        localImages: ['postgres:17', 'postgres:17-alpine', 'postgres:18', 'redis:8'],
        registry: pullable,
      },
      async (mesh) => {
        const db = new Databases(mesh);
        const patroni = new FakePatroni(mesh);
        await db.create({ version: '17', ha });
        expect(patroni.replicas).toHaveLength(ha ? 3 : 0);
        await play(db, patroni, mesh);
      },
    );
