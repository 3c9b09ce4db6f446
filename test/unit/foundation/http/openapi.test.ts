import { readFile } from 'node:fs/promises';
import createCompilers from '@fastify/ajv-compiler';
import { expect, it } from 'vitest';
import { openApi } from '../../../framework/api-fixture.ts';

interface Parameter {
  readonly name: string;
  readonly in: string;
  readonly schema: object;
}
interface Method {
  readonly operationId: string;
  readonly parameters?: readonly Parameter[];
  readonly requestBody?: { readonly content: Record<string, { readonly schema: { readonly $ref?: string } }> };
  readonly responses: Record<string, { description: string }>;
}
interface Document {
  readonly openapi: string;
  readonly info: { title: string; version: string };
  readonly paths: Record<string, Record<string, Method>>;
  readonly components: { schemas: Record<string, object> };
}

async function served(): Promise<Document> {
  const { ask } = await openApi();
  return (await ask({ url: '/v1/openapi.json' })).json();
}

/** Tools must be able to read the document, so every reference must resolve to a named schema. */
it('is OpenAPI 3.1 with named schemas, and every reference resolves', async () => {
  const document = await served();
  expect(document.openapi).toBe('3.1.0');
  expect(document.info).toMatchObject({ title: 'Shoal', version: '1' });
  const names = Object.keys(document.components.schemas);
  for (const name of ['Problem', 'Stack', 'App', 'Version', 'VersionSpec', 'Operation', 'Container', 'Host', 'Event']) {
    expect(names).toContain(name);
  }
  expect(names.filter((name) => /^(def|schema)-/.test(name))).toEqual([]);
  const references = [...JSON.stringify(document).matchAll(/"\$ref":"([^"]*)"/g)].map(([, reference]) => reference);
  expect(references.length).toBeGreaterThan(50);
  const known = new Set(names.map((name) => `#/components/schemas/${name}`));
  expect(references.filter((reference) => !known.has(reference ?? ''))).toEqual([]);
  expect(JSON.stringify(document)).not.toContain('"$id"');
});

/** Each route needs a unique operation id, its path parameters and an error response. */
// The agent compiles these schemas without checking them.
it('has only valid JSON schemas', async () => {
  const { paths, components } = await served();
  const isValid = createCompilers()({}, { customOptions: { coerceTypes: false, useDefaults: false } })({
    schema: { $ref: 'http://json-schema.org/draft-07/schema' },
  });
  const inputs = Object.values(paths)
    .flatMap((methods) => Object.values(methods))
    .flatMap(({ parameters = [], requestBody }) => [...parameters, ...Object.values(requestBody?.content ?? {})]);
  const schemas = [...Object.values(components.schemas), ...inputs.map(({ schema }) => schema)];
  expect(isValid({ type: 'string', maxLength: 'ten' })).toBe(false);
  expect(schemas.filter((schema) => !isValid(schema))).toEqual([]);
});

it('every operation has a unique id, its path parameters and an error response', async () => {
  const { paths } = await served();
  const methods = Object.entries(paths).flatMap(([path, byMethod]) =>
    Object.values(byMethod).map((method) => ({ path, method })),
  );
  const ids = methods.map(({ method }) => method.operationId);
  expect(ids.length).toBeGreaterThan(40);
  expect(new Set(ids).size).toBe(ids.length);
  for (const { path, method } of methods) {
    const named = (method.parameters ?? []).filter((parameter) => parameter.in === 'path').map(({ name }) => name);
    expect(named.sort()).toEqual([...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => name).sort());
    expect(method.responses).toHaveProperty('default');
    for (const response of Object.values(method.responses)) expect(response.description).not.toBe('');
  }
});

it('documents Idempotency-Key and If-Match on the routes that accept them', async () => {
  const { paths } = await served();
  const headers = (path: string, method: string) =>
    (paths[path]?.[method]?.parameters ?? []).filter((p) => p.in === 'header').map(({ name }) => name);
  expect(headers('/v1/tokens', 'post')).toEqual(['idempotency-key']);
  expect(headers('/v1/stacks/{stack}', 'patch')).toEqual(['if-match']);
  expect(headers('/v1/stacks/{stack}', 'get')).toEqual([]);
  expect(headers('/v1/containers/{container}/shells', 'post')).toEqual([]);
});

it('documents approvedNeeds and its error on the requests that can give a stack a need', async () => {
  const { paths, components } = await served();
  const hasField = (schema: unknown) => 'approvedNeeds' in Object(Object(schema).properties);
  const documented = Object.values(paths)
    .flatMap((byMethod) => Object.values(byMethod))
    .filter(({ requestBody, responses }) => {
      const schema = requestBody?.content['application/json']?.schema;
      const named = components.schemas[schema?.$ref?.split('/').at(-1) ?? ''];
      return hasField(named ?? schema) && responses[409]?.description.includes('approval-required');
    })
    .map(({ operationId }) => operationId);
  const gaining =
    'deploy planDeployment scale addRoute undeleteStack actOnContainer retryOperation setOwner adoptProject';
  expect(documented).toEqual(expect.arrayContaining(gaining.split(' ')));
  for (const id of ['createToken', 'uploadBackup', 'undeploy', 'signInToRoute']) expect(documented).not.toContain(id);
  // A plan has a list of these, whose items cannot have the field.
  expect(hasField(components.schemas.RouteRequest)).toBe(false);
});

it('matches protocol/openapi.json', async () => {
  const text = await readFile(new URL('../../../../protocol/openapi.json', import.meta.url), 'utf8');
  expect(JSON.parse(text)).toEqual(await served());
});
