// The image thread listens on the configured addresses or names the wrong setting, serves the registry from the main
// thread's backend, and reports its own crash.

import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer, get } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { newIdentity } from '../../../../agent/foundation/mesh/libp2p/identity.ts';
import type { RegistryBackend } from '../../../../agent/images/registry/registry-backend.ts';
import {
  type ImageThread,
  type ImageThreadOptions,
  startImageThread,
} from '../../../../agent/images/registry/thread/start-image-thread.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import { waitFor } from '../../../framework/wait.ts';
import { digestOf } from '../blobs/content.ts';

const loopback = { address: '127.0.0.1', port: 0 };
const ends: (() => Promise<unknown>)[] = [];
let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'shoal-thread-'));
});

afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
  await rm(directory, { recursive: true, force: true });
});

async function started(options: Partial<Omit<ImageThreadOptions, 'secure'>> = {}): Promise<ImageThread> {
  const { privateKey } = await newIdentity();
  const thread = await startImageThread({
    directory: join(directory, 'images'),
    quotaBytes: 64 * 1_024 ** 2,
    minFreeBytes: 0,
    privateKey,
    pieces: loopback,
    registry: loopback,
    mirror: undefined,
    secure: undefined,
    proxies: {},
    logLevel: 'info',
    log: silentLog,
    onCrash: (error) => {
      throw error;
    },
    ...options,
  });
  ends.push(() => thread.stop());
  return thread;
}

/** Creates an empty backend with the given overrides. */
function backendOf(known: Partial<RegistryBackend>): RegistryBackend {
  const unknown = async () => undefined;
  const refuse = async () => {
    throw new ShoalError('forbidden', verbatim('Nothing can be changed here.'));
  };
  const actor = { id: 'admin', role: 'admin' } as const;
  return {
    login: refuse,
    authenticate: async () => actor,
    authorize: async ({ address }, _action, repository) => ({ actor, address, repository }),
    resolve: unknown,
    manifest: refuse,
    putManifest: refuse,
    deleteTag: refuse,
    deleteManifest: refuse,
    tags: unknown,
    referrers: async () => [],
    upstreamList: refuse,
    repositories: async () => ({ repositories: [], hasMore: false }),
    blobSize: unknown,
    wantBlob: unknown,
    admitUpload: refuse,
    uploaded: refuse,
    ...known,
  };
}

const urlOf = ({ registryAddress }: ImageThread) => `http://127.0.0.1:${registryAddress?.port}/v2`;

/** Returns the nice value of each thread in this process. */
async function nicenesses(): Promise<readonly number[]> {
  const threads = await readdir('/proc/self/task');
  const stats = await Promise.all(threads.map((id) => readFile(`/proc/self/task/${id}/stat`, 'utf8').catch(() => '')));
  return stats.map((stat) => Number(stat.slice(stat.lastIndexOf(')')).split(' ')[17]));
}

/** Counts the image threads by their lower CPU priority. */
const threadCount = async () => (await nicenesses()).filter((niceness) => niceness === 10).length;
const hasEnded = () => waitFor('the end of the thread', async () => (await threadCount()) === 0);

describe('the image thread', () => {
  it('does not start for the calls of an idle agent, and then runs at a lower CPU priority', async () => {
    const { blobs } = await started();
    await Promise.all([blobs.list(), blobs.usage(), blobs.stats(), blobs.setMembers([]), blobs.touch([])]);
    expect(await threadCount()).toBe(0);
    await blobs.write(Buffer.from('a layer'));
    expect(await threadCount()).toBe(1);
  });

  it('ends when it is idle, and a connection starts it again', async () => {
    const thread = await started({ idleMs: 1 });
    const bytes = Buffer.from('a layer');
    const digest = await thread.blobs.write(bytes);
    thread.serveBackend(backendOf({ wantBlob: async () => bytes.length }));
    for (let round = 0; round < 2; round++) {
      await hasEnded();
      expect(await thread.blobs.list()).toMatchObject([{ digest }]);
      expect(await thread.blobs.usage()).toMatchObject({ usedBytes: bytes.length });
      const [response] = await once(get(`${urlOf(thread)}/team/app/blobs/${digest}`, { agent: false }), 'response');
      expect(await buffer(response)).toEqual(bytes);
    }
  });

  it('keeps its members and counters from one run to the next', async () => {
    const [giverId, takerId] = [await newIdentity(), await newIdentity()];
    const giver = await started({ idleMs: 1, privateKey: giverId.privateKey });
    const taker = await started({ idleMs: 1, privateKey: takerId.privateKey, directory: join(directory, 'taker') });
    for (const { blobs } of [giver, taker]) await blobs.setMembers([giverId.hostId, takerId.hostId]);
    const bytes = Buffer.from('a layer');
    const digest = await giver.blobs.write(bytes);
    await hasEnded();
    await taker.blobs.open(digest, bytes.length);
    const from = { hostId: giverId.hostId, addresses: ['127.0.0.1'], port: giver.piecePort };
    const piece = { digest, sizeBytes: bytes.length, piece: 0, sha256: digest.slice('sha256:'.length), from };
    expect(await taker.blobs.fetchPiece(piece, new AbortController().signal)).toMatchObject({ ok: true });
    await taker.blobs.complete(digest);
    await hasEnded();
    await giver.blobs.touch([digest]);
    expect(await giver.blobs.stats()).toMatchObject({ uploadedBytes: bytes.length });
    expect(await taker.blobs.stats()).toMatchObject({ downloadedBytes: bytes.length });
  });

  it('reports a blob that was lost while it did not run', async () => {
    const { blobs } = await started({ idleMs: 1 });
    const digest = await blobs.write(Buffer.from('a layer'));
    await hasEnded();
    await rm(join(directory, 'images/blobs'), { recursive: true });
    const events: unknown[] = [];
    blobs.onEvent((event) => events.push(event));
    await blobs.touch([digest]);
    expect(events).toEqual([{ type: 'removed', digest }]);
  });

  it('keeps running while an upload is open', async () => {
    const { blobs } = await started({ idleMs: 1 });
    const { id } = await blobs.beginUpload();
    const other = await started({ idleMs: 1, directory: join(directory, 'other') });
    await other.blobs.write(Buffer.from('other'));
    await waitFor('the end of the other thread', async () => (await threadCount()) <= 1);
    await blobs.append(id, Buffer.from('late'));
    await blobs.finishUpload(id, digestOf(Buffer.from('late')));
    await hasEnded();
  });

  it('serves a blob that the main thread resolves, and aborts the call when the client disconnects', async () => {
    const thread = await started();
    const bytes = Buffer.from('a layer');
    const digest = await thread.blobs.write(bytes);
    const asked: string[] = [];
    const gone: string[] = [];
    const wantBlob: RegistryBackend['wantBlob'] = async (repository, wanted, signal) => {
      asked.push(`${repository} ${wanted}`);
      signal.addEventListener('abort', () => gone.push(repository));
      return wanted === digest ? bytes.length : undefined;
    };
    thread.serveBackend(backendOf({ wantBlob }));
    const response = await fetch(`${urlOf(thread)}/team/app/blobs/${digest}`);
    expect(Buffer.from(await response.arrayBuffer())).toEqual(bytes);
    expect(asked).toEqual([`team/app ${digest}`]);
    await waitFor('the end of the request', () => gone.includes('team/app'));
    const absent = await fetch(`${urlOf(thread)}/team/other/blobs/${digestOf(Buffer.from('other'))}`);
    expect(absent.status).toBe(404);
  });

  it('returns the errors of the main thread to the client', async () => {
    const thread = await started();
    thread.serveBackend(backendOf({}));
    const response = await fetch(`${urlOf(thread)}/team/app/blobs/uploads/`, { method: 'POST' });
    expect(response.status).toBe(403);
  });

  it('keeps its blobs across a restart', async () => {
    const thread = await started();
    const digest = await thread.blobs.write(Buffer.from('kept'));
    await thread.stop();
    await expect(thread.blobs.list()).rejects.toMatchObject({ code: 'not-ready' });
    const again = await started();
    expect(await again.blobs.list()).toMatchObject([{ digest, isComplete: true }]);
  });

  it('stops the registry on request and keeps its other services running', async () => {
    const thread = await started();
    thread.serveBackend(backendOf({}));
    expect((await fetch(`${urlOf(thread)}/`)).status).toBe(200);
    await thread.stopServing();
    await expect(fetch(`${urlOf(thread)}/`)).rejects.toThrow();
    expect(await thread.blobs.list()).toEqual([]);
  });

  it.each([
    ['pieces', 'SHOAL_PIECES_LISTEN'],
    ['registry', 'SHOAL_REGISTRY_LISTEN'],
    ['mirror', 'SHOAL_MIRROR_LISTEN'],
  ])('names the setting when the address of %s is taken', async (part, setting) => {
    const other = createServer().listen(0, '127.0.0.1');
    ends.push(async () => other.close());
    await waitFor('the other program', () => other.listening);
    const taken = { address: '127.0.0.1', port: (other.address() as AddressInfo).port };
    const error = await started({ [part]: taken }).catch((e: unknown) => e);
    expect(error).toBeInstanceOf(ShoalError);
    expect(error).toMatchObject({ code: 'conflict', message: expect.stringContaining(setting) });
    expect(String(error)).toContain(`127.0.0.1:${taken.port}`);
  });

  it('fails to start with an unusable directory', async () => {
    const file = join(directory, 'file');
    await writeFile(file, '');
    await expect(started({ directory: join(file, 'images') })).rejects.toMatchObject({ code: 'not-stored' });
  });

  it('reports the cause when startup fails', async () => {
    const { blobs } = await started({ privateKey: new Uint8Array(3) });
    await expect(blobs.beginUpload()).rejects.toMatchObject({ code: 'internal' });
    expect(await blobs.list()).toEqual([]);
  });

  it('forwards errors to the log of the main thread', async () => {
    const lines: [string, object][] = [];
    const log = { ...silentLog, error: (fields: object, message: string) => lines.push([message, fields]) };
    const { blobs } = await started({ privateKey: new Uint8Array(3), log });
    await blobs.beginUpload().catch(() => undefined);
    expect(lines[0]).toMatchObject(['A call from the other thread failed', { error: { type: 'Error' } }]);
  });

  it('reports its own crash', async () => {
    const crashes: Error[] = [];
    const entry = new URL('crashing-thread.ts', import.meta.url);
    const thread = await started({ entry, onCrash: (error) => crashes.push(error) });
    await thread.blobs.beginUpload();
    await writeFile(join(directory, 'images.crash'), '');
    await waitFor('the report', () => crashes.length === 1);
    expect(crashes[0]?.cause).toMatchObject({ message: 'a bug' });
    await expect(thread.blobs.list()).rejects.toMatchObject({ code: 'not-ready' });
  });

  it('immediately reports a crash during startup', async () => {
    const entry = new URL('no-such-thread.ts', import.meta.url);
    await expect((await started({ entry })).blobs.beginUpload()).rejects.toThrow('the image thread exited');
  });
});
