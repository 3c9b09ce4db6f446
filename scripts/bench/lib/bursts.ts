import { type ClientRequest, request } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import { limits } from '../../../protocol/limits.ts';
import { containersOf, deleteApp, deployed, pathOf } from '../../../test/framework/deploys.ts';
import { imageOf, randomLayer } from '../../../test/framework/random-image.ts';
import type { RealHost } from '../../../test/framework/real-host.ts';
import { agentPid, rssBytesOf } from './agent-process.ts';
import { isQuick, round } from './results.ts';

// Measures whether an agent's memory comes back after a burst of work. Clients connect to `serving`. Containers run on `owning`.

const MiB = 1024 ** 2;
const API_PORT = 7420;
const READERS = 50;
/** More than the buffers between the container and a reader hold. */
const LINES = 50_000;
const STALL_MS = 30_000;
const SENDERS = 50;
const APPS = 10;
const DEPLOYS = isQuick ? 50 : 200;
const LAYERS = 4;
const LAYER_BYTES = (isQuick ? 64 : 256) * MiB;
const REST_MS = 90_000;
const SAMPLE_MS = 100;

interface Hosts {
  readonly serving: RealHost;
  readonly owning: RealHost;
}

async function stallLogReaders({ serving }: Hosts): Promise<void> {
  const script = `yes ${'x'.repeat(99)} | head -n ${LINES}; exec sleep 100000`;
  await deployed(serving, 'bench/flood', { spec: { command: ['sh', '-c', script] } });
  const [container] = await containersOf(serving, 'bench/flood');
  const options = {
    socketPath: await serving.tunnel(API_PORT),
    path: `/v1/containers/${container?.id}/logs?follow=true`,
    headers: { authorization: `Bearer ${await serving.token()}` },
  };
  const open = () =>
    new Promise<ClientRequest>((resolve, reject) => {
      const asked = request(options, (response) => {
        response.on('error', () => {});
        resolve(asked);
      });
      asked.on('error', reject).end();
    });
  const readers = await Promise.all(Array.from({ length: READERS }, open));
  await delay(STALL_MS);
  for (const reader of readers) reader.destroy();
  await deleteApp(serving, 'bench/flood');
}

/** Returns the largest bodies that a route accepts, in the shapes that take the most memory when they are parsed. */
function malformedBodies(sizeBytes: number): Buffer[] {
  const fill = (text: string) => text.repeat(Math.floor((sizeBytes - 64) / text.length));
  const keys = Array.from({ length: Math.floor(sizeBytes / 16) }, (_, index) => `"-${index}":0`);
  return [
    `{"spec":{"command":[${fill('{},')}{}]}}`,
    `{"spec":[${fill('[],')}"\\ud800"]}`,
    `{"spec":${fill('[]').replaceAll(']', '')}${fill('[]').replaceAll('[', '')}}`,
    `{"spec":{"env":{${keys}}}}`,
    `{"spec":{"command":[${Array(50_000).fill(`{"a":"${'x'.repeat(sizeBytes / 100_000)}"}`)}]}}`,
    `{"spec":"${fill('x')}`,
    ' '.repeat(2 * sizeBytes),
  ].map((text) => Buffer.from(text));
}

async function sendMalformed({ serving }: Hosts): Promise<void> {
  const routes = [
    { path: `${pathOf('bench/malformed')}/deployments`, sizeBytes: limits.apiSpecBodyBytes },
    { path: '/v1/sessions', sizeBytes: limits.apiBodyBytes, token: '' },
  ];
  for (const { path, sizeBytes, ...options } of routes) {
    const bodies = malformedBodies(sizeBytes);
    // The agent closes the connection while a body that is too large is still being sent.
    await Promise.allSettled(
      Array.from({ length: SENDERS }, (_, index) =>
        serving.api('POST', path, { ...options, body: bodies[index % bodies.length] }),
      ),
    );
  }
}

async function deployOften({ serving }: Hosts): Promise<void> {
  const deployApp = async (name: string) => {
    for (let version = 0; version < DEPLOYS / APPS; version++)
      await deployed(serving, name, { spec: { env: { VERSION: String(version) } } });
    await deleteApp(serving, name);
  };
  await Promise.all(Array.from({ length: APPS }, (_, index) => deployApp(`bench/often-${index}`)));
}

async function pullLargeImage({ serving, owning }: Hosts): Promise<void> {
  const layers = Array.from({ length: LAYERS }, (_, index) => randomLayer(`large-${index}`, LAYER_BYTES));
  await (await serving.registry()).push('bench/large', '1', imageOf(layers));
  await (await owning.registry()).pull('bench/large', '1');
}

export const bursts = {
  'stalled log readers': stallLogReaders,
  'malformed requests': sendMalformed,
  deploys: deployOften,
  'large pull': pullLargeImage,
};

/** Returns the RSS of both agents before a burst, at its peak, and 90 s after it. */
export async function measureBurst(hosts: Hosts, burst: (hosts: Hosts) => Promise<void>) {
  const watch = (host: RealHost) => {
    const pid = agentPid(host);
    const read = () => round(rssBytesOf(pid) / MiB);
    const beforeMiB = read();
    let peakMiB = beforeMiB;
    const timer = setInterval(() => {
      peakMiB = Math.max(peakMiB, read());
    }, SAMPLE_MS).unref();
    return () => {
      clearInterval(timer);
      return { beforeMiB, peakMiB, afterMiB: read(), keptMiB: read() - beforeMiB };
    };
  };
  const [serving, owning] = [watch(hosts.serving), watch(hosts.owning)];
  await burst(hosts);
  await delay(REST_MS);
  return { serving: serving(), owning: owning() };
}
