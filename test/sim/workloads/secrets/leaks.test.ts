import { createHash } from 'node:crypto';
import type { InjectOptions } from 'fastify';
import { expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import type { Log } from '../../../../agent/foundation/lib/log.ts';
import openApi from '../../../../protocol/openapi.json' with { type: 'json' };
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { MiB, onMesh } from '../../framework/agent-scenario.ts';

const SECRET = 'correct-horse-battery';
const VARIABLE = 'staple-in-the-environment';
const CONTENT = 'staple-in-a-file';
const sha256 = (text: string) => createHash('sha256').update(text).digest('hex');
const web = '/v1/stacks/team/apps/web';

/** Serves the API of h1, where the token is the name of a role. */
async function serve(mesh: MemoryMesh, log: Log) {
  const platform = {
    ...mesh.host(1).platform,
    authenticate: async (token: string) => ({ id: token, role: token === 'admin' ? 'admin' : 'guest' }) as const,
    isRevoked: () => false,
  };
  const api = await createApi({ platform, log });
  /** Returns the status and body of a response. A stream is read until it pauses. */
  const ask = async (role: string, options: InjectOptions) => {
    const headers = { authorization: `Bearer ${role}`, ...options.headers };
    const response = await mesh.settle(api.inject({ ...options, headers, payloadAsStream: true }));
    let text = '';
    const stream = response.stream().on('data', (chunk) => {
      text += chunk;
    });
    for (let turn = 0; turn < 10; turn++) {
      await mesh.advance(10);
      await new Promise(setImmediate);
    }
    stream.destroy();
    return { status: response.statusCode, text };
  };
  return { ask, [Symbol.asyncDispose]: () => api.close() };
}

it('never returns a secret, and shows environment values and file contents only to admins', async () => {
  const output: string[] = [];
  const write = (...args: unknown[]) => void output.push(JSON.stringify(args));
  const log: Log = { debug: write, info: write, warn: write, error: write, child: () => log };
  await onMesh({ hosts: 2, latencyMs: 2, log }, async (mesh) => {
    await using api = await serve(mesh, log);
    const change = async (method: 'PUT' | 'POST', url: string, payload: object) => {
      const headers = { 'idempotency-key': `key-${output.length}` };
      const { status, text } = await api.ask('admin', { method, url, payload, headers });
      output.push(text);
      return { status, ...JSON.parse(text) };
    };
    const set = (payload: object) => change('PUT', '/v1/stacks/team/secrets/db', payload);
    const containerOf = (suffix: string) => ({
      image: 'test:1',
      memoryBytes: 64 * MiB,
      env: { PASSWORD: VARIABLE + suffix },
      files: [{ path: '/etc/app.conf', content: CONTENT + suffix }],
      secrets: [{ name: 'db' }, { name: 'db', env: 'DB' }],
    });
    const specOf = (suffix: string) => ({
      ...containerOf(suffix),
      sidecars: [{ name: 'side', ...containerOf(suffix) }],
    });

    for (const bad of [{ value: [SECRET] }, { valueBase64: SECRET }, { value: SECRET, fromVersion: 1 }, { value: '' }])
      expect((await set(bad)).status).toBe(400);
    expect((await set({ value: SECRET })).status).toBe(201);
    for (const suffix of ['', '2']) {
      expect((await change('POST', `${web}/deployments/plan`, { spec: specOf(suffix) })).status).toBe(200);
      await mesh.finished(1, (await change('POST', `${web}/deployments`, { spec: specOf(suffix) })).id);
    }
    const { restarts } = await set({ valueBase64: btoa(SECRET), restart: true });
    const operation = await mesh.finished(1, restarts[0].operationId);
    expect(operation).toMatchObject({ kind: 'restart', state: 'succeeded' });

    const { platform } = mesh.host(1);
    const values: Record<string, string | number | undefined> = {
      stack: 'team',
      app: 'web',
      secret: 'db',
      number: 1,
      from: 1,
      to: 2,
      host: 'h1',
      cluster: 'default',
      sha256: sha256(CONTENT),
      operation: operation.id,
      container: platform.containers()[0]?.id,
    };
    const readEverything = async (role: string) => {
      const texts: string[] = [];
      for (const [path] of Object.entries(openApi.paths).filter(([, methods]) => 'get' in methods)) {
        const url = path.replace(/\{(\w+)\}/g, (_, name: string) => String(values[name] ?? 'none'));
        texts.push((await api.ask(role, { url })).text);
      }
      return texts.join('\n');
    };
    const [asAdmin, asGuest] = [await readEverything('admin'), await readEverything('guest')];
    const hashes = [sha256(CONTENT), ...platform.versions('team', 'web').map(({ specHash }) => specHash)];
    for (const hidden of [VARIABLE, CONTENT, ...hashes]) {
      expect(asAdmin).toContain(hidden);
      expect(asGuest).not.toContain(hidden);
    }
    expect(asGuest).toContain('"env":{"PASSWORD":"(hidden)"}');
    expect(asGuest).toContain('{"path":"/env/PASSWORD","from":"(hidden)","to":"(hidden)"}');
    expect(asGuest).toContain('event: operation');

    // The disks hold the raw catalog, with its events and the stored responses to commands.
    const disks = await Promise.all(mesh.hosts.map(({ disk }) => disk.text()));
    const labels = JSON.stringify(mesh.hosts.map(({ engine }) => engine.containers));
    expect(disks[0]).toContain('"encrypted');
    const everything = [asAdmin, asGuest, labels, ...disks, ...output].join('\n');
    for (const form of [SECRET, btoa(SECRET), sha256(SECRET)]) expect(everything).not.toContain(form);
  });
});
