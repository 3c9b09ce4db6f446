import type { RouteOptions } from 'fastify';
import type { RouteName } from '../../../protocol/api-client.ts';
import { exampleBodies } from './example-bodies.ts';

/** Returns a shell command that calls a route. Parameters are in capitals, for the user to replace. */
export function exampleRequest({ method, url, config, schema = {} }: RouteOptions): string {
  const { required = [] } = (schema.querystring ?? {}) as { readonly required?: readonly string[] };
  const query = required.map((name) => `${name}=:${name}`).join('&');
  const path = `${url}${query && `?${query}`}`.replace(/:(\w+)/g, (_, name: string) => name.toUpperCase());
  if (Object.hasOwn(schema.response ?? {}, 101)) {
    const login = required.includes('ticket') ? '' : " -H='Authorization: Bearer TOKEN'";
    return `websocat --binary${login} 'wss://ADDRESS:7443${path}'`;
  }
  const body = exampleBodies[schema.operationId as RouteName] ?? {};
  return [
    method === 'GET' ? 'curl' : `curl -X ${method}`,
    ...(schema.security?.length === 0 ? [] : ['-H @auth-header.txt']),
    `'https://ADDRESS:7443${path}'`,
    ...(schema.body === undefined ? [] : [`--json '${JSON.stringify(body)}'`]),
    ...(config?.isUpload === true ? ["-H 'Content-Type: application/gzip' -T archive.tar.gz"] : []),
  ].join(' ');
}
