import assert from 'node:assert/strict';
import type { Application } from '../application.ts';
import type { Project } from '../project.ts';

async function api(project: Project, path: string, body?: object) {
  const url = `http://${project.address}:4200/api/${path}`;
  return JSON.parse(await project.curl(url, ...(body ? ['--json', JSON.stringify(body)] : [])));
}

export const prefect: Application = {
  name: 'prefect',
  dataServices: ['postgres'],
  needsMicromamba: true,
  async probe(project) {
    assert.equal((await api(project, 'work_pools/local-pool')).status, 'READY');
  },
  async setUp(project) {
    const { id } = await api(project, 'flows/', { name: 'ship' });
    const source = { path: '/opt/prefect/flows', entrypoint: 'orders.py:ship' };
    await api(project, 'deployments/', { name: 'orders', flow_id: id, work_pool_name: 'local-pool', ...source });
  },
  async store(project, word) {
    const deployment = await api(project, 'deployments/name/ship/orders');
    const { id } = await api(project, `deployments/${deployment.id}/create_flow_run`, { parameters: { order: word } });
    return async () => {
      assert.equal((await api(project, `flow_runs/${id}`)).state_type, 'COMPLETED');
      const logs = await api(project, 'logs/filter', { logs: { flow_run_id: { any_: [id] } } });
      assert.match(JSON.stringify(logs), new RegExp(`shipped ${word}`));
    };
  },
};
