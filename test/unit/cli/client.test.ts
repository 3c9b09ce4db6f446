import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { hostSettings, localApiUrl } from '../../../agent/cli/client/host-settings.ts';
import { parseSse, type SseMessage } from '../../../agent/cli/client/sse.ts';
import { parseApiUrls, resolveTarget } from '../../../agent/cli/client/target.ts';
import { run } from '../../../agent/cli/run.ts';
import { fakeIo } from './io-fake.ts';

async function messages(chunks: readonly string[], maxChars = 1_000): Promise<SseMessage[]> {
  const all: SseMessage[] = [];
  for await (const message of parseSse(Readable.from(chunks), maxChars)) all.push(message);
  return all;
}

describe('server-sent events', () => {
  const stream = ': hello\n\nevent: operation\nid: 7\ndata: {"a":\ndata: 1}\n\ndata:x\r\n\r\nevent: end\ndata: {}\n\n';
  const expected = [
    { event: 'operation', data: '{"a":\n1}', id: '7' },
    { event: 'message', data: 'x', id: '7' },
    { event: 'end', data: '{}', id: '7' },
  ];

  test('parse the same however the stream is chunked', async () => {
    const cuts = fc.uniqueArray(fc.integer({ min: 0, max: stream.length }), { maxLength: 8 });
    await fc.assert(
      fc.property(cuts, async (positions) => {
        const edges = [0, ...positions.sort((a, b) => a - b), stream.length];
        const chunks = edges.slice(1).map((end, at) => stream.slice(edges[at], end));
        expect(await messages(chunks.filter((chunk) => chunk !== ''))).toEqual(expected);
      }),
      { numRuns: 200 },
    );
  });

  test('drop an unfinished message, and fail on one that exceeds the limit', async () => {
    expect(await messages(['data: half\n'])).toEqual([]);
    await expect(messages(['data: '.padEnd(2_000, 'x')])).rejects.toThrow(RangeError);
    await expect(messages(Array.from({ length: 300 }, () => 'data: 0123456789\n'))).rejects.toThrow(RangeError);
  });
});

describe('choosing the mesh', () => {
  let home: string;
  let env: Record<string, string>;
  beforeEach(() => {
    home = mkdtempSync(join(tmpdir(), 'shoal-cli-'));
    env = { HOME: home };
    writeFileSync(join(home, 'token'), 'shoal_env\n');
  });
  afterEach(() => rmSync(home, { recursive: true }));
  const cli = (args: readonly string[], input = '') => run(args, fakeIo({ env, input }));
  const config = () => join(home, '.config/shoal/config.yaml');

  test('a token from stdin is saved in a private file, not in the configuration', async () => {
    expect(
      await cli(['context', 'set', 'prod', '--api', 'h1:7420,http://h2:7420', '--token-stdin'], 'shoal_secret\n'),
    ).toBe(0);
    expect(statSync(config()).mode & 0o777).toBe(0o600);
    expect(readFileSync(config(), 'utf8')).not.toContain('shoal_secret');
    const target = await resolveTarget({}, env);
    expect(target.urls.map((url) => url.origin)).toEqual(['http://h1:7420', 'http://h2:7420']);
    expect(target).toMatchObject({ token: 'shoal_secret', source: 'context prod' });
    expect(statSync(join(home, '.config/shoal/tokens/prod')).mode & 0o777).toBe(0o600);
  });

  test('the local API address comes from the agent settings', () => {
    const file = join(home, 'env');
    writeFileSync(file, "SHOAL_ZONE=a\nSHOAL_API_LISTEN=0.0.0.0:7500\nSHOAL_REGISTRY_LISTEN='127.0.0.1:5005'\n");
    expect(localApiUrl(hostSettings({}, file))).toBe('http://127.0.0.1:7500');
    expect(localApiUrl(hostSettings({ SHOAL_API_LISTEN: '10.0.0.1:7420' }, file))).toBe('http://10.0.0.1:7420');
    expect(hostSettings({}, file).SHOAL_REGISTRY_LISTEN).toBe('127.0.0.1:5005');
    expect(localApiUrl(hostSettings({}, join(home, 'none')))).toBe('http://127.0.0.1:7420');
  });

  test('flags override the environment, which overrides the current context', async () => {
    await cli(['context', 'set', 'prod', '--api', 'http://prod:1', '--token-stdin'], 'shoal_prod');
    const tokenFile = join(home, 'token');
    const inEnvironment = { ...env, SHOAL_API: 'http://env:1', SHOAL_TOKEN_FILE: tokenFile };
    const origin = async (flags: object, from = inEnvironment) => (await resolveTarget(flags, from)).urls[0]?.origin;
    expect(await origin({})).toBe('http://env:1');
    expect(await origin({ api: 'http://flag:1' })).toBe('http://flag:1');
    expect(await origin({ context: 'prod' })).toBe('http://prod:1');
    expect((await resolveTarget({ context: 'prod' }, inEnvironment)).token).toBe('shoal_prod');
    expect((await resolveTarget({}, inEnvironment)).token).toBe('shoal_env');
  });

  test('contexts are selected and removed by name', async () => {
    const tokenFile = join(home, 'token');
    await cli(['context', 'set', 'a', '--api', 'http://a:1', '--token-file', tokenFile]);
    await cli(['context', 'set', 'b', '--api', 'http://b:1', '--token-file', tokenFile, '--no-use']);
    expect((await resolveTarget({}, env)).source).toBe('context a');
    expect(await cli(['context', 'use', 'b'])).toBe(0);
    expect((await resolveTarget({}, env)).source).toBe('context b');
    expect(await cli(['context', 'rm', 'b'])).toBe(0);
    expect((await resolveTarget({}, env)).source).toBe('this host');
    expect(await cli(['context', 'use', 'b'])).toBe(3);
  });

  test('an invalid configuration, a missing token file and an invalid address are usage errors', async () => {
    await expect(resolveTarget({ tokenFile: join(home, 'none') }, env)).rejects.toMatchObject({
      exitCode: 2,
      message: expect.stringMatching(/none: no such file or directory$/),
    });
    // The exit code matches that of `shoal context use none`.
    await expect(resolveTarget({ context: 'none' }, env)).rejects.toMatchObject({ exitCode: 3 });
    expect(() => parseApiUrls(['ftp://x'])).toThrow('invalid API address');
    expect(() => parseApiUrls(['http://user:secret@x'])).toThrow('must not contain credentials');
    await cli(['context', 'set', 'a', '--api', 'http://a:1', '--token-stdin'], 'shoal_a');
    writeFileSync(config(), 'contexts: {a: {api: 7}}');
    await expect(resolveTarget({}, env)).rejects.toMatchObject({ exitCode: 2 });
  });
});
