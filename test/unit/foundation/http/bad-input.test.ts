import type { InjectOptions } from 'fastify';
import { describe, expect, it } from 'vitest';
import { limits } from '../../../../protocol/limits.ts';
import { openApi } from '../../../framework/api-fixture.ts';

const deployments = '/v1/stacks/web/apps/shop/deployments';
const deploy = (payload: object): InjectOptions => ({ method: 'POST', url: deployments, payload });
const withSpec = (spec: object): InjectOptions => deploy({ replicas: 1, spec: { image: 'nginx:1', ...spec } });
const json = { 'content-type': 'application/json' };

/** An invalid request gets a problem document that points to the field, and no command is run. */
describe('bad input', () => {
  const rows: [name: string, request: InjectOptions, status: number, pointer?: string][] = [
    ['an unknown field', deploy({ replicas: 1, replica: 2 }), 400, '/replica'],
    ['a nested unknown field', withSpec({ ports: [{ container: 80, hots: 1 }] }), 400, '/spec/ports/0/hots'],
    ['a lone surrogate', withSpec({ command: ['\u{1f41f}', 'a\ud800'] }), 400, '/spec/command/1'],
    ['a lone surrogate in a key', withSpec({ labels: { 'a\udc00': 'b' } }), 400, '/spec/labels/a\ufffd'],
    ['a missing field', deploy({ spec: {} }), 400, '/spec/image'],
    [
      'a spec and an image',
      deploy({ image: 'nginx', spec: { image: 'nginx', memoryBytes: 64 * 1024 ** 2 } }),
      400,
      '/image',
    ],
    ['a batch size of 0', deploy({ image: 'nginx', rollout: { batch: 0 } }), 400, '/rollout/batch'],
    [
      'an unknown rollout strategy',
      deploy({ image: 'nginx', rollout: { strategy: 'yolo' } }),
      400,
      '/rollout/strategy',
    ],
    ['a negative canary replica', deploy({ image: 'nginx', canary: { replicas: [-1] } }), 400, '/canary/replicas/0'],
    ['a number as text', deploy({ replicas: '3' }), 400, '/replicas'],
    ['a fraction', deploy({ replicas: 1.5 }), 400, '/replicas'],
    ['null', deploy({ replicas: null }), 400, '/replicas'],
    ['negative memory', withSpec({ memoryBytes: -1 }), 400, '/spec/memoryBytes'],
    ['less memory than Docker allows', withSpec({ memoryBytes: 1_024 }), 400, '/spec/memoryBytes'],
    ['10,000 replicas', deploy({ replicas: 10_000, spec: { image: 'nginx' } }), 400, '/replicas'],
    ['a port twice', withSpec({ ports: [{ container: 80 }, { container: 80 }] }), 400, '/spec/ports/1/container'],
    ['port 70000', withSpec({ ports: [{ container: 70_000 }] }), 400, '/spec/ports/0/container'],
    ['protocol sctp', withSpec({ ports: [{ container: 80, protocol: 'sctp' }] }), 400, '/spec/ports/0/protocol'],
    ['an environment name with a space', withSpec({ env: { 'A B': '1' } }), 400, '/spec/env/A B'],
    ['a pointer that needs escapes', withSpec({ env: { 'a/b~c=': '1' } }), 400, '/spec/env/a~1b~0c='],
    ['a number in the environment', withSpec({ env: { A: 1 } }), 400, '/spec/env/A'],
    ['an image with a space', withSpec({ image: 'nginx latest' }), 400, '/spec/image'],
    ['an array as body', deploy([]), 400, ''],
    ['invalid JSON', { method: 'POST', url: deployments, headers: json, payload: '{' }, 400],
    ['prototype pollution', { method: 'POST', url: deployments, headers: json, payload: '{"__proto__":{}}' }, 400],
    ['a form', { method: 'POST', url: deployments, headers: { 'content-type': 'text/plain' }, payload: 'a=1' }, 415],
    ['10 MiB', { method: 'POST', url: deployments, headers: json, payload: ' '.repeat(10 * 1024 * 1024) }, 413],
    ['200,000 values', withSpec({ command: Array(200_000).fill({}) }), 413],
    ['100 levels', withSpec({ command: JSON.parse(`${'['.repeat(100)}${']'.repeat(100)}`) }), 413],
    ['a stack named ../', { method: 'PATCH', url: '/v1/stacks/..%2F..%2Fetc', payload: {} }, 400, '/stack'],
    ['a stack with capitals', { method: 'PATCH', url: '/v1/stacks/Web', payload: {} }, 400, '/stack'],
    ['path traversal', { url: '/v1/stacks/../../etc/passwd' }, 404],
    ['an invalid percent-encoding', { url: '/v1/stacks/%zz' }, 400],
    ['a NUL in a name', { url: '/v1/stacks/a%00b' }, 400, '/stack'],
    ['a very long name', { url: `/v1/stacks/${'a'.repeat(200)}` }, 400, '/stack'],
    ['a very long URL', { url: `/v1/stacks?cursor=${'a'.repeat(limits.apiUrlBytes)}` }, 413],
    ['a name longer than the router allows', { url: `/v1/stacks/${'a'.repeat(1_000)}` }, 400],
    ['an unknown query parameter', { url: '/v1/stacks?page=2' }, 400, '/page'],
    ['a limit of 0', { url: '/v1/stacks?limit=0' }, 400, '/limit'],
    ['a limit above 500', { url: '/v1/stacks?limit=501' }, 400, '/limit'],
    ['a non-numeric limit', { url: '/v1/stacks?limit=all' }, 400, '/limit'],
    ['an invalid cursor', { url: '/v1/stacks?cursor=-' }, 400, '/cursor'],
    ['an unsupported method', { method: 'PUT', url: '/v1/stacks' }, 404],
    ['an invalid operation id', { url: '/v1/operations/1' }, 400, '/operation'],
    [
      'a bad idempotency key',
      { ...deploy({ replicas: 1 }), headers: { 'idempotency-key': 'a b' } },
      400,
      '/idempotency-key',
    ],
    ['a bad If-Match', { method: 'DELETE', url: '/v1/stacks/web', headers: { 'if-match': 'W/"1"' } }, 400, '/if-match'],
  ];
  it.each(rows)('%s', async (_name, request, status, pointer) => {
    const { ask, platform } = await openApi();
    const before = [...platform.world.records];
    const response = await ask(request);
    expect(response.statusCode).toBe(status);
    expect(response.headers['content-type']).toContain('application/problem+json');
    const problem = response.json();
    expect(problem).toMatchObject({ status, type: expect.stringMatching(/^urn:/), title: expect.any(String) });
    expect(problem.errors?.map((error: { pointer: string }) => error.pointer)).toEqual(
      pointer === undefined ? undefined : [pointer],
    );
    expect([...platform.world.records]).toEqual(before);
  });

  it('lists the allowed values', async () => {
    const { ask } = await openApi();
    const { detail } = (await ask(withSpec({ restart: 'sometimes' }))).json();
    expect(detail).toContain('must be one of always, on-failure, never');
  });

  it.each([
    [deploy([]), 'The request body is not valid: it must be an object.', 'http.field-object'],
    [deploy({ spec: {} }), 'The request body is not valid: /spec/image is required.', 'http.field-required'],
    [
      { url: '/v1/stacks?limit=501' },
      'The query string is not valid: /limit must be at most 500.',
      'http.field-maximum',
    ],
    [
      { url: '/v1/operations/1' },
      'The path is not valid: /operation must be an id that starts with op_.',
      'http.field-id',
    ],
  ])('explains %j in English and by code', async (request, detail, code) => {
    const { ask } = await openApi();
    expect((await ask(request)).json()).toMatchObject({
      detail,
      codedDetail: expect.any(Object),
      errors: [{ codedDetail: { code } }],
    });
  });

  it('does not echo a huge field name', async () => {
    const { ask } = await openApi();
    const response = await ask(withSpec({ env: { [`${'x'.repeat(100_000)} `]: '' } }));
    expect(response.statusCode).toBe(400);
    expect(response.body.length).toBeLessThan(2_000);
  });

  it('reveals only the request id of an unexpected error', async () => {
    const { ask, platform } = await openApi();
    platform.stacks.list = () => {
      throw new Error('secret inside');
    };
    const response = await ask({ url: '/v1/stacks' });
    expect(response.statusCode).toBe(500);
    expect(response.body).not.toContain('secret');
    expect(response.json()).toMatchObject({ code: 'internal', instance: expect.stringMatching(/^req_/) });
  });
});
