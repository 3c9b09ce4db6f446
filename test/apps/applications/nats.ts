import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Application } from '../application.ts';
import { eventually, type Project } from '../project.ts';

const PORTS = [4222, 4223, 4224];

async function request(project: Project, subject: string, payload: unknown = '', port = 4222) {
  const body = typeof payload === 'string' ? payload : JSON.stringify(payload);
  const program = [process.execPath, join(import.meta.dirname, 'nats-request.ts')];
  const reply = JSON.parse(await project.client(...program, project.address, String(port), subject, body));
  assert.equal(reply.error, undefined);
  return reply;
}

export const nats: Application = {
  name: 'nats',
  dataServices: ['n1', 'n2', 'n3'],
  async probe(project) {
    for (const port of PORTS) await request(project, '$JS.API.INFO', '', port);
  },
  async setUp(project) {
    const stream = { name: 'ORDERS', subjects: ['orders.*'], storage: 'file', num_replicas: 3 };
    await eventually('a stream', () => request(project, '$JS.API.STREAM.CREATE.ORDERS', stream));
  },
  async store(project, word) {
    await eventually('a leader', () => request(project, `orders.${word}`, word));
    return async () => {
      const { message } = await request(project, '$JS.API.STREAM.MSG.GET.ORDERS', { last_by_subj: `orders.${word}` });
      assert.equal(atob(message.data), word);
      const { cluster } = await request(project, '$JS.API.STREAM.INFO.ORDERS');
      assert.deepEqual(
        cluster.replicas.map(({ current }: { current: boolean }) => current),
        [true, true],
      );
    };
  },
};
