import { appendFileSync, readFileSync } from 'node:fs';
import http, { type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { waitFor } from '../../../framework/wait.ts';
import { backendOf, route, useWorld, type World } from './world.ts';

let world: World;
useWorld((started) => {
  world = started;
  appendFileSync(join(world.directory, 'locations.conf'), PROBE);
});

/** Counts the bytecode instructions that LuaJIT has interpreted since `/probe?start`. Compiled code calls no hook. */
const PROBE = `location = /probe {
  access_by_lua_block { return }
  content_by_lua_block {
    debug.sethook()
    ngx.print(package.loaded.instructions or 0)
    package.loaded.instructions = 0
    if ngx.var.args == "interpret" then jit.off() jit.flush() end
    if ngx.var.args ~= "start" then return end
    debug.sethook(function() package.loaded.instructions = package.loaded.instructions + 1 end, "", 1)
  }
}`;
const BROWSER_HEADERS = {
  host: 'app.test',
  accept: 'text/html,*/*',
  'accept-encoding': 'gzip, br',
  'accept-language': 'en',
  cookie: 'session=1; theme=dark',
  referer: 'https://app.test/orders?page=1',
  'sec-fetch-mode': 'navigate',
  'user-agent': 'Mozilla/5.0',
};
const COUNTED_REQUESTS = 50;

/** Replaces the workers with new ones, which have compiled nothing. Returns a function that sends a GET to one of them. */
async function connectToNewWorker(headers: Record<string, string>) {
  const oldWorkers = world.workerPids();
  process.kill(Number(readFileSync(join(world.directory, 'nginx.pid'), 'utf8')), 'SIGHUP');
  await waitFor('the reload', () => !world.workerPids().some((pid) => oldWorkers.includes(pid)));
  const socket = await world.namespace.connect('127.0.0.1', 80);
  const agent = Object.assign(new http.Agent({ keepAlive: true, maxSockets: 1 }), { createConnection: () => socket });
  onTestFinished(() => agent.destroy());
  return async (path: string) => {
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      http.get({ agent, path, headers, setDefaultHeaders: false }, resolve).on('error', reject),
    );
    expect(response.statusCode).toBe(200);
    return text(response);
  };
}

type Get = Awaited<ReturnType<typeof connectToNewWorker>>;

async function visit(get: Get, times: number): Promise<void> {
  for (let sent = 0; sent < times; sent++) await get('/orders/17?page=2');
}

async function interpretedPerRequest(get: Get): Promise<number> {
  await get('/probe?start');
  await visit(get, COUNTED_REQUESTS);
  return Number(await get('/probe?stop')) / COUNTED_REQUESTS;
}

it.each([
  ['a browser', BROWSER_HEADERS, { instructions: 3_200, interpreted: 100 }],
  ['a health check', { host: 'app.test' }, { instructions: 2_900, interpreted: 200 }],
])('runs little Lua code for a plain request of %s, and nearly all of it compiled', async (_client, headers, max) => {
  const backend = backendOf(await world.backend(), await world.backend(), await world.backend());
  const options = { accessLog: 'on', autoRedirectsToHttps: true, breaker: { failures: 5, openMs: 10_000 } } as const;
  await world.apply([route('app', backend, options)]);
  // The best round counts, because slow responses and flushes of the log take other branches.
  const compiled = [];
  const uncompiled = [];
  for (let worker = 0; worker < 3; worker++) {
    const get = await connectToNewWorker(headers);
    for (let round = 0; round < 2; round++) {
      await visit(get, 300);
      compiled.push(await interpretedPerRequest(get));
    }
    await get('/probe?interpret');
    uncompiled.push(await interpretedPerRequest(get));
  }
  expect.soft(Math.min(...uncompiled)).toBeLessThan(max.instructions);
  expect.soft(Math.min(...compiled)).toBeLessThan(max.interpreted);
});
