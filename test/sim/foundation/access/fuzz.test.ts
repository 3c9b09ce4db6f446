import dns from 'node:dns/promises';
import { syncBuiltinESMExports } from 'node:module';
import { expect, it, onTestFinished, vi } from 'vitest';
import { hashHex } from '../../../../agent/foundation/lib/core/hash.ts';
import type { RouteName } from '../../../../protocol/api-client.ts';
import openApi from '../../../../protocol/openapi.json' with { type: 'json' };
import { exampleBodyOf } from '../../../framework/example-bodies.ts';
import { VICTIM } from './api-scenario.ts';
import { FuzzedMesh } from './fuzzed-mesh.ts';
import { mutationsOf, type Schema, validValue } from './mutations.ts';

// Builds a valid request for every operation of the OpenAPI document, and corrupts one value at a time.
// A short run sends a fixed sample of them, and `scripts/test --long` all.

const REQUESTS_PER_OPERATION = process.env.SHOAL_TEST_LONG ? Number.POSITIVE_INFINITY : 20;
/** With more changes, limits and queues would refuse requests before their values are used. */
const CHANGES_PER_MESH = 40;

interface Operation {
  readonly operationId: RouteName;
  readonly parameters?: readonly {
    readonly name: string;
    readonly in: string;
    readonly required?: boolean;
    readonly schema: Schema;
  }[];
  readonly requestBody?: { readonly content: { readonly 'application/json'?: { readonly schema: Schema } } };
}

interface Request {
  readonly label: string;
  readonly parameters?: Readonly<Record<string, unknown>>;
  readonly body: unknown;
}

const operations = Object.entries(openApi.paths as unknown as Record<string, Record<string, Operation>>).flatMap(
  ([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({ ...operation, path, method: method.toUpperCase() })),
);

/** Bodies to start from, where the documented example would be refused, or excludes other fields. */
const BODIES: { readonly [N in RouteName]?: readonly object[] } = {
  deployStack: [
    { ...exampleBodyOf('deployStack') },
    { document: { apps: [{ name: 'web', spec: { image: 'test:1' } }] } },
  ],
  addSshKey: [
    { name: 'laptop', publicKey: 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEx2xjtmGdYpUiglBpJwVyNQIeSAE1xjAXdq0GYwI+J3' },
  ],
  putCluster: [{ selector: [] }, { ...exampleBodyOf('putCluster') }],
  putAutoscaler: [{ max: 2, cpuPercent: 80 }],
  preheatImage: [{ image: `127.0.0.1:5000/${VICTIM}/app:${VICTIM}` }],
};
/** Path parameters, where the usual ones would be refused. */
const IDS: { readonly [N in RouteName]?: Readonly<Record<string, string>> } = {
  putAutoscaler: { app: 'web' },
  scale: { app: 'web' },
  createVersion: { app: 'web' },
  putCluster: { cluster: VICTIM },
  putUpstream: { name: 'registry.test' },
};

/** Returns an operation's documented example, with the names of things that exist. */
function examplesOf({ operationId }: Operation, schema: Schema): unknown[] {
  const text = JSON.stringify(BODIES[operationId] ?? [exampleBodyOf(operationId) ?? validValue(schema)]);
  return JSON.parse(
    text
      .replace(/nginx:alpine|nginx|alpine/g, 'test:1')
      .replace(/shop\b|retail/g, VICTIM)
      .replaceAll('h2', 'h1'),
  );
}

function requestsOf(operation: Operation): Request[] {
  const schema = operation.requestBody?.content['application/json']?.schema;
  const bodies = schema ? examplesOf(operation, schema) : [];
  const [body] = bodies;
  const labelOf = (place: string, corrupt: unknown) =>
    `${operation.operationId} ${place} = ${JSON.stringify(corrupt).slice(0, 60)}`;
  const inBody = bodies.flatMap((each, at) =>
    [...mutationsOf(schema ?? {}, each)].map(({ pointer, corrupt, value }) => ({
      label: labelOf(`${at}${pointer}`, corrupt),
      body: value,
    })),
  );
  const inUrl = (operation.parameters ?? [])
    .filter((each) => each.in !== 'header')
    .flatMap(({ name, schema: own }) =>
      [...mutationsOf(own, undefined)].map(({ value }) => ({
        label: labelOf(name, value),
        parameters: { [name]: value },
        body,
      })),
    );
  const byHash = new Map([...inBody, ...inUrl].map((request) => [hashHex(request.label), request]));
  const sample = [...byHash.keys()]
    .sort()
    .slice(0, REQUESTS_PER_OPERATION)
    .flatMap((hash) => byHash.get(hash) ?? []);
  return schema ? [{ label: operation.operationId, body }, ...sample] : sample;
}

/** Encodes a lone surrogate as a careless client would. Node.js refuses a longer URL before any route sees it. */
const encode = (value: unknown): string =>
  encodeURIComponent(String(value).slice(0, 8_000).toWellFormed()).replaceAll('%EF%BF%BD', '%ED%A0%80');

function urlOf(
  { path, parameters = [] }: (typeof operations)[number],
  request: Request,
  ids: FuzzedMesh['ids'],
): string {
  const given = request.parameters ?? {};
  const query = parameters
    .filter((each) => each.in === 'query' && (each.required || each.name in given))
    .map(({ name, schema }) => `${name}=${encode(given[name] ?? validValue(schema, name))}`);
  return `${path.replace(/\{(\w+)\}/g, (_, name) => (name in given ? encode(given[name]) : (ids[name] ?? VICTIM)))}?${query.join('&')}`;
}

/** These create the thing that they name, so each request gets a new name, and does not conflict with the one before it. */
const NEW_NAMES: { readonly [N in RouteName]?: string } = { deploy: 'app', startRun: 'app', deployStack: 'stack' };

function renamed(body: unknown, count: number): unknown {
  const text = JSON.stringify(body)?.replace(
    /"(laptop|ci|monitoring|backend|data|ann|victim(?=\.example))\b/,
    `"n${count}$1`,
  );
  return text && JSON.parse(text);
}

it.each(['GET', 'PUT', 'PATCH', 'POST', 'DELETE'])(
  'no %s request fails with a 5xx, or stops a controller',
  async (method) => {
    const mesh = new FuzzedMesh();
    const onCrash = (error: unknown) => mesh.note(error);
    process.on('unhandledRejection', onCrash);
    onTestFinished(() => mesh.stop().finally(() => process.off('unhandledRejection', onCrash)));
    // Requests name servers, such as an issuer for single sign-on.
    const offline = vi.spyOn(globalThis, 'fetch').mockRejectedValue(new Error('fetch failed'));
    const lookup = vi
      .spyOn(dns, 'lookup')
      .mockRejectedValue(Object.assign(new Error('not found'), { code: 'ENOTFOUND' }));
    syncBuiltinESMExports();
    onTestFinished(() => {
      offline.mockRestore();
      lookup.mockRestore();
      syncBuiltinESMExports();
    });
    await mesh.reset();
    let [accepted, changes] = [0, 0];
    for (const operation of operations.filter((each) => each.method === method)) {
      const { operationId } = operation;
      if (!new RegExp(process.env.FUZZ_ONLY ?? '').test(operationId)) continue;
      const acceptedBefore = accepted;
      for (const request of requestsOf(operation)) {
        mesh.label = request.label;
        const ids = { ...mesh.ids, ...IDS[operationId], [NEW_NAMES[operationId] ?? '']: `new${accepted}` };
        try {
          const { status } = await mesh.send(method, urlOf(operation, request, ids), renamed(request.body, accepted));
          if (status >= 300) continue;
          accepted += 1;
          if (method === 'GET' || operationId.startsWith('plan')) continue;
          await mesh.advance(1_000);
          if (++changes % CHANGES_PER_MESH !== 0) continue;
          await mesh.verify();
        } catch (error) {
          mesh.note(error);
        }
        await mesh.reset();
      }
      // Requests that are all refused would test nothing.
      if (accepted === acceptedBefore && operationId in { ...BODIES, ...IDS, ...NEW_NAMES })
        mesh.note(`${operationId} accepts nothing`);
    }
    await mesh.verify();
    expect([...mesh.faults].map(([fault, label]) => `${label}: ${fault}`)).toEqual([]);
  },
  3_600_000,
);
