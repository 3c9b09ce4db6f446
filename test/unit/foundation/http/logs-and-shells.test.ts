import { request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Socket } from 'node:net';
import { type Duplex, duplexPair } from 'node:stream';
import type { WebSocket } from '@fastify/websocket';
import { describe, expect, it, vi } from 'vitest';
import { framed } from '../../../../agent/foundation/mesh/frame-stream.ts';
import type { ShellPlatform } from '../../../../agent/inspection/terminal/api.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { encodeShellFrame } from '../../../../protocol/inspection/shell-frames.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { LogLine } from '../../../../protocol/schemas/inspection/logs.ts';
import { deploy, openApi } from '../../../framework/api-fixture.ts';
import { waitFor } from '../../../framework/wait.ts';

const line: LogLine = {
  type: 'line',
  containerId: 'ct_01K00000000000000000000000' as LogLine['containerId'],
  container: 'web-shop-0-aaaa',
  hostName: 'h1',
  replica: 0,
  at: '2026-01-01T00:00:00.000000001Z',
  stream: 'stdout',
  text: '<b>\u001b[31m',
};
const logsUrl = '/v1/stacks/web/apps/shop/logs';
const ticket = 'a'.repeat(32);
const signOfLife = Buffer.from(encodeShellFrame({ type: 'output', bytes: new Uint8Array(0) }));
const streamUrl = `/v1/containers/ct_1/shells/sh_01K00000000000000000000000/stream?ticket=${ticket}`;

async function opened() {
  const api = await openApi();
  await api.ask({ method: 'PATCH', url: '/v1/stacks/web', payload: {} });
  await deploy(api.ask);
  api.platform.logEntries.push(line);
  return api;
}

describe('logs', () => {
  it('are JSON lines, or server-sent events when followed', async () => {
    const { ask } = await opened();
    const read = await ask({ url: `${logsUrl}?tail=5&replica=0` });
    expect([read.statusCode, read.headers['content-type']]).toEqual([200, 'application/x-ndjson']);
    expect(read.body).toBe(`${JSON.stringify(line)}\n`);
    const followed = await ask({ url: `${logsUrl}?follow=true` });
    expect(followed.headers['content-type']).toBe('text/event-stream');
    expect(followed.body).toContain(`event: line\ndata: ${JSON.stringify(line)}\n\n`);
    expect(followed.body).toMatch(/event: end\ndata: {}\n\n$/);
  });

  it.each(['tail=-1', 'tail=999999999', 'since=yesterday', 'follow=maybe', 'stream=both', 'grep=', 'what=1'])(
    'refuse %s with the field',
    async (query) => {
      const { ask } = await opened();
      const response = await ask({ url: `${logsUrl}?${query}` });
      expect([response.statusCode, response.json().code]).toEqual([400, 'invalid-request']);
      expect(response.json().errors).toHaveLength(1);
    },
  );

  it('since a duration ago are requested by that duration too, because host clocks differ', async () => {
    const { ask, platform } = await opened();
    await ask({ url: `${logsUrl}?since=10m` });
    await ask({ url: `${logsUrl}?since=2026-01-01T00:00:00Z` });
    expect(platform.logRequests.map(([, { agoMs }]) => agoMs)).toEqual([600_000, undefined]);
  });

  it('of an unknown container or app are 404', async () => {
    const { ask } = await opened();
    for (const url of ['/v1/stacks/web/apps/none/logs', '/v1/containers/none/logs']) {
      expect((await ask({ url })).statusCode).toBe(404);
    }
  });
});

describe('the socket of a shell', () => {
  it('forwards each frame as one message', async () => {
    const { app, platform } = await opened();
    const [near, far] = duplexPair();
    platform.shells = { attach: async () => near } as unknown as ShellPlatform;
    const got: Buffer[] = [];
    const onInit = (opening: WebSocket) => void opening.on('message', (data: Buffer) => got.push(data));
    const socket = await app.injectWS(streamUrl, { socket: new Socket() }, { onInit });
    far.write(framed(encodeShellFrame({ type: 'exit', code: 7 })));
    await waitFor('the frame, after a sign of life', () => got.length === 2);
    expect(got).toEqual([signOfLife, Buffer.from(encodeShellFrame({ type: 'exit', code: 7 }))]);
    const sent = new Promise<Buffer>((resolve) => far.once('data', resolve));
    socket.send(encodeShellFrame({ type: 'inputEnd' }));
    expect(await sent).toEqual(Buffer.from([0, 0, 0, 1]));
    socket.terminate();
  });

  it('sends heartbeats while the shell is idle', async () => {
    vi.useFakeTimers({ toFake: ['setInterval'] });
    try {
      const { app, platform } = await opened();
      const [near] = duplexPair();
      platform.shells = { attach: async () => near } as unknown as ShellPlatform;
      const got: Buffer[] = [];
      const onInit = (opening: WebSocket) => void opening.on('message', (data: Buffer) => got.push(data));
      const socket = await app.injectWS(streamUrl, { socket: new Socket() }, { onInit });
      vi.advanceTimersByTime(20_000);
      await waitFor('another sign of life', () => got.length === 2);
      expect(got).toEqual([signOfLife, signOfLife]);
      socket.terminate();
    } finally {
      vi.useRealTimers();
    }
  });

  it.each([
    ['an invalid ticket', streamUrl, {}, 403],
    ['a page from another origin', streamUrl, { origin: 'https://evil.example', host: 'localhost:7420' }, 403],
    ['no ticket', streamUrl.replace(/\?.*/, ''), {}, 400],
  ])('is not opened for %s', async (_, url, headers, status) => {
    const { app, platform } = await opened();
    platform.shells = {
      attach: async () => {
        throw new ShoalError('forbidden', verbatim('The ticket is not valid.'));
      },
    } as unknown as ShellPlatform;
    await expect(app.injectWS(url, { headers })).rejects.toThrow(String(status));
  });

  it('is released when its client disconnects before the upgrade completes', async () => {
    const { app, platform } = await opened();
    const [near] = duplexPair();
    const asked = Promise.withResolvers<void>();
    const attach = Promise.withResolvers<Duplex>();
    const onAttach = () => {
      asked.resolve();
      return attach.promise;
    };
    platform.shells = { attach: onAttach } as unknown as ShellPlatform;
    await app.listen({ port: 0, host: '127.0.0.1' });
    const { port } = app.server.address() as AddressInfo;
    const upgrade = { connection: 'Upgrade', upgrade: 'websocket', 'sec-websocket-version': '13' };
    const client = request({ port, path: streamUrl, headers: { ...upgrade, 'sec-websocket-key': 'a'.repeat(24) } });
    client.on('error', () => {}).end();
    await asked.promise;
    client.destroy();
    attach.resolve(near);
    await waitFor('the shell to be let go', () => near.destroyed);
  });

  it('rejects a request without an upgrade, and leaves its ticket unused', async () => {
    const { app } = await opened();
    expect((await app.inject({ url: streamUrl })).statusCode).toBe(400);
  });
});
