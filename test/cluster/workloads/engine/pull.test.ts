import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { DockerEngine } from '../../../../agent/foundation/docker/dockerode/docker-engine.ts';
import { hasNewEngine } from '../../../framework/real-cluster.ts';
import { RealHost } from './real-host.ts';

const host = new RealHost('engpull');
const neverAborted = new AbortController().signal;
const registries: ChildProcess[] = [];

/** Starts a registry with one image inside the host, and returns the image's reference. */
async function registry(port: number, layerBytes: number, delayMs: number): Promise<string> {
  const program = fileURLToPath(new URL('./tiny-registry.ts', import.meta.url));
  const args = ['exec', 'h1', '--name', host.name, '--', process.execPath, program, port, layerBytes, delayMs].map(
    String,
  );
  const child = spawn(RealHost.script, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  registries.push(child);
  await once(child.stdout, 'data');
  return `127.0.0.1:${port}/tiny:1`;
}

describe('pulls by a real engine', () => {
  let engine: DockerEngine;
  beforeAll(async () => {
    await host.up();
    engine = new DockerEngine(host.socketPath);
  });
  afterAll(() => host.down());
  afterEach(() => {
    for (const child of registries.splice(0)) child.kill();
  });

  it('report progress and make the image available', async () => {
    const image = await registry(5_001, 3_000_000, 100);
    const reported: number[] = [];
    expect(await engine.findImage(image, neverAborted)).toBeUndefined();
    await engine.pull(image, ({ bytes }) => reported.push(bytes), neverAborted);
    expect(await engine.findImage(image, neverAborted)).toBeDefined();
    expect(await engine.images(neverAborted)).toContain(image);
    expect(reported.length).toBeGreaterThan(2);
    expect(reported).toEqual([...reported].sort((a, b) => a - b));
    expect(reported.at(-1)).toBeGreaterThanOrEqual(3_000_000);
  });

  it("of a missing tag fail with the registry's reason", async () => {
    await registry(5_002, 1_000, 0);
    const pull = engine.pull('127.0.0.1:5002/tiny:2', () => {}, neverAborted);
    const message = expect.stringMatching(hasNewEngine ? /tiny:2: not found/ : /manifest/);
    await expect(pull).rejects.toMatchObject({ code: 'image-not-found', message });
  });

  it('end at once when aborted', async () => {
    const image = await registry(5_003, 3_000_000, 1_000);
    const caller = new AbortController();
    const pull = engine.pull(image, ({ bytes }) => bytes > 0 && caller.abort(), caller.signal);
    await expect(pull).rejects.toMatchObject({ code: 'interrupted' });
    expect(await engine.findImage(image, neverAborted)).toBeUndefined();
  });
});
