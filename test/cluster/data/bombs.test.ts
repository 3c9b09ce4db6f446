/** @module-tag long */
// Sends each bomb to a real agent. With `--reporter verbose`, each test prints the agent's peak memory and its slowest answer.

import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { createGzip, gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import type { Response } from 'undici';
import { afterAll, beforeAll, describe, expect, it, type TestContext } from 'vitest';
import { downloadBombs, manifestBombs, repeat, tarBombs } from '../../framework/bombs/corpus.ts';
import { downloads, FUZZ_TIMEOUT, fuzzRuns, tarArchives } from '../../framework/bombs/fuzz.ts';
import { type LoneAgent, startLoneAgent } from '../../framework/bombs/lone-agent.ts';

/** As many uploads or reads of backups as a host accepts at once. */
const AT_ONCE = 12;

let agent: LoneAgent;
beforeAll(async () => {
  agent = await startLoneAgent();
});
afterAll(() => agent?.stop());

async function survive({ annotate }: TestContext, attack: () => Promise<unknown>): Promise<void> {
  const { peakMib, slowestProbeMs } = await agent.survive(attack);
  await annotate(`peak ${peakMib} MiB, slowest /livez ${slowestProbeMs} ms`);
}

const gzipped = (chunks: Iterable<Buffer>) => buffer(Readable.from(chunks).pipe(createGzip({ level: 1 })));
const answerOf = async (response: Response) => `${response.status} ${await response.text()}`;

/** Sends many requests at once. Each must get the expected answer or be told to wait, and one must get it. */
async function expectAtOnce(count: number, send: () => Promise<Response>, expected: string): Promise<void> {
  const answers = await Promise.all(repeat(count, () => send().then(answerOf)));
  const served = answers.filter((answer) => !answer.includes('Try again later'));
  expect(served).not.toEqual([]);
  for (const answer of served) expect(answer).toContain(expected);
}

describe('the backup of a volume', () => {
  async function upload(file: Buffer): Promise<string> {
    const uploaded = await agent.request('POST', '/v1/stacks/shop/backups?volume=data', file);
    expect(uploaded.status).toBe(201);
    return ((await uploaded.json()) as { id: string }).id;
  }

  async function read(id: string, route: 'files' | 'content'): Promise<void> {
    const response = await agent.request('GET', `/v1/backups/${id}/${route}?stack=shop&volume=data&path=d`);
    expect(response.status).toBeLessThan(500);
    // A file that turns out to be damaged ends a response that has started.
    await response.body?.pipeTo(new WritableStream()).catch(() => {});
  }

  it.for(Object.entries(tarBombs))('with %s is stored, listed and downloaded', async ([, { chunks }], context) => {
    const file = await gzipped(chunks());
    await survive(context, async () => {
      const id = await upload(file);
      await read(id, 'files');
      await read(id, 'content');
    });
  });

  it.for([
    ['many of the longest paths', 'files'],
    ['hard links to many files', 'files'],
    ['a sparse file with the most empty segments', 'content'],
  ] as const)('with %s is read many times at once', async ([name, route], context) => {
    const id = await upload(await gzipped(tarBombs[name]?.chunks() ?? []));
    await survive(context, () => Promise.all(repeat(AT_ONCE, () => read(id, route))));
  });

  it.for(['names that do not compress', 'a global header that many extended headers copy'])(
    'with %s is uploaded many times at once',
    async (name, context) => {
      const file = await gzipped(tarBombs[name]?.chunks() ?? []);
      const send = () => agent.request('POST', '/v1/stacks/many/backups?volume=data', file);
      await survive(context, () => expectAtOnce(AT_ONCE, send, '201 '));
    },
  );
});

it.for(Object.entries(downloadBombs))('the backup of a stack with %s', async ([name, { file, refusal }], context) => {
  const body = file();
  const send = () => agent.request('POST', '/v1/stacks/shop/backups?acceptNeeds=true', body);
  await survive(context, () => expectAtOnce(name === 'a volume of zeros' ? 2 : AT_ONCE, send, refusal ?? '201 '));
});

it.for(Object.entries(manifestBombs))('a manifest with %s', async ([, { file, refusal = '' }], context) => {
  const body = file();
  await survive(context, () => expectAtOnce(100, () => agent.pushManifest(body), refusal));
});

describe('random input', () => {
  /** restic takes seconds for each upload that is accepted. */
  const RUNS = 12;

  /** Uploads a backup, reads its files and deletes it. Every failure must be a refusal. */
  async function tryBackup(query: string, file: Buffer): Promise<void> {
    const uploaded = await agent.request('POST', `/v1/stacks/fuzz/backups?${query}`, file);
    const answer = await uploaded.text();
    expect(uploaded.status, answer).toBeLessThan(500);
    if (!uploaded.ok) return;
    const { id } = JSON.parse(answer);
    for (const route of ['files', 'content']) {
      const response = await agent.request('GET', `/v1/backups/${id}/${route}?stack=fuzz&volume=data&path=d`);
      expect(response.status, await response.text().catch(String)).toBeLessThan(500);
    }
    expect(await answerOf(await agent.request('DELETE', `/v1/backups/${id}`))).toMatch(/^20/);
  }

  it('as the backup of a volume', FUZZ_TIMEOUT, (context) => {
    const property = fc.property(tarArchives, (archive) => tryBackup('volume=data', gzipSync(archive)));
    return survive(context, () => fc.assert(property, fuzzRuns(RUNS)));
  });

  it('as the backup of a stack', FUZZ_TIMEOUT, (context) => {
    const property = fc.property(downloads, (file) => tryBackup('acceptNeeds=true', file));
    return survive(context, () => fc.assert(property, fuzzRuns(RUNS)));
  });
});
