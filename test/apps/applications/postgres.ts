import assert from 'node:assert/strict';
import type { Application } from '../application.ts';
import type { Project } from '../project.ts';

const sql = (project: Project, service: string, statement: string) =>
  project.exec(service, 'psql', '-U', 'shop', '-Atc', statement);

export const postgres: Application = {
  name: 'postgres',
  dataServices: ['primary', 'replica'],
  async probe(project) {
    const state =
      'SELECT status, (SELECT count(*) FROM products), EXISTS (TABLE migration_log) FROM pg_stat_wal_receiver';
    assert.equal(await sql(project, 'replica', state), 'streaming|50000|t');
  },
  async store(project, word) {
    await sql(project, 'primary', `INSERT INTO orders VALUES ('${word}')`);
    return async () => {
      for (const service of ['primary', 'replica'])
        assert.equal(await sql(project, service, `SELECT name FROM orders WHERE name = '${word}'`), word);
    };
  },
  cases: {
    async 'has run its migration once for the first deploy and once for the upgrade'(project) {
      const times = await sql(
        project,
        'primary',
        'SELECT extract(epoch FROM ran_at) * 1000 FROM migration_log ORDER BY 1',
      );
      const deploys = times
        .split('\n')
        .map((ranMs) => project.deployTimesMs.findLastIndex((atMs) => atMs <= Number(ranMs)));
      assert.deepEqual(deploys, [0, project.deployTimesMs.length - 1]);
    },
  },
};
