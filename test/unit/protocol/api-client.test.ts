import { expect, expectTypeOf, it } from 'vitest';
import {
  type ApiEvent,
  type ApiItem,
  type ApiResponse,
  apiPath,
  buildRequest,
  decodeEvent,
} from '../../../protocol/api-client.ts';
import type { HostId, OperationId } from '../../../protocol/ids.ts';

it('escapes path parameters and leaves out undefined query fields', () => {
  const request = { params: { repository: 'shop/web' }, query: { limit: 5, cursor: undefined } };
  expect(apiPath('listImages', request)).toBe('/v1/repositories/shop%2Fweb/images?limit=5');
  expect(apiPath('removeHost', { params: { host: 'h1' }, query: { force: true } })).toBe('/v1/hosts/h1?force=true');
  expect(apiPath('listApps')).toBe('/v1/apps');
});

it('sends a body only to routes that take one, and an empty object by default', () => {
  const params = { container: 'web' };
  expect(buildRequest('getContainer', { params })).toMatchObject({ method: 'GET', body: undefined });
  expect(buildRequest('actOnContainer', { params: { ...params, verb: 'stop' } })).toMatchObject({
    body: '{}',
    hasIdempotencyKey: true,
  });
  expect(buildRequest('openShell', { params })).toMatchObject({ method: 'POST', hasIdempotencyKey: false });
});

it('parses the data of an event', () => {
  expect(decodeEvent({ event: 'end', id: '7', data: '{}' })).toEqual({ event: 'end', id: '7', data: {} });
});

it('rejects a wrong request at compile time', () => {
  const params = { stack: 'shop', app: 'web', cluster: 'default' };
  // @ts-expect-error: unknown route
  expect(() => apiPath('getApps')).toThrow();
  // @ts-expect-error: missing path parameter
  apiPath('getApp', { params: { stack: 'shop' } });
  // @ts-expect-error: unknown query field
  apiPath('listApps', { query: { grup: 'shop' } });
  // @ts-expect-error: the route takes no query
  apiPath('getMe', { query: { limit: 1 } });
  // @ts-expect-error: missing body
  apiPath('scale', { params });
  // @ts-expect-error: wrong type in the body
  apiPath('scale', { params, body: { replicas: '3' } });
  // @ts-expect-error: a required field may not be undefined
  apiPath('scale', { params, body: { replicas: undefined } });
});

it('keeps branded ids in responses', () => {
  expectTypeOf<ApiItem<'listHosts'>['id']>().toEqualTypeOf<HostId>();
  expectTypeOf<ApiResponse<'deploy'>['id']>().toEqualTypeOf<OperationId>();
  type Update = Extract<ApiEvent<'watchOperation'>, { event: 'operation' }>;
  expectTypeOf<Update['data']['id']>().toEqualTypeOf<OperationId>();
});
