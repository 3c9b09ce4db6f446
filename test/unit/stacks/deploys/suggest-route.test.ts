import { expect, it } from 'vitest';
import { suggestRoute } from '../../../../agent/stacks/deploys/core/suggest-route.ts';
import type { StackService } from '../../../../protocol/schemas/stacks/stack-document.ts';

const service = (name: string, more: Partial<StackService> = {}): StackService => ({
  name,
  spec: { image: 'x' },
  ...more,
});
const publishes = (target: number, published = target) => ({
  ports: [{ target, published, protocol: 'tcp' as const }],
});
const project = { model: { services: { ui: { expose: ['5173/tcp'] }, search: { expose: ['9200'] } } } };
const dockerfiles = new Map([
  ['api', 'FROM node\nEXPOSE 3000'],
  ['php', 'FROM php:fpm\nEXPOSE 9000'],
]);

it.each<[string, StackService[], string | undefined]>([
  ['a published port', [service('db', publishes(5_432)), service('ghost', publishes(2_368, 8_080))], 'ghost:2368'],
  ['the website before its tools', [service('adminer', publishes(8_080)), service('web', publishes(80))], 'web:80'],
  ['the port of a Dockerfile', [service('php'), service('api')], 'api:3000'],
  ['an exposed port', [service('api'), service('ui')], 'ui:5173'],
  ['PORT', [service('app', { spec: { image: 'x', env: { PORT: '4000' } } })], 'app:4000'],
  ['a known image', [service('web', { spec: { image: 'nginx:alpine' } })], 'web:80'],
  ['no internal service', [service('search')], undefined],
  ['no job', [service('api', { mode: 'job' })], undefined],
  ['no port on one address', [service('api', { spec: { image: 'x', ports: [{ container: 3_000 }] } })], undefined],
  ['nothing beside a route', [service('api'), service('web', { routes: [{ targetPort: 80 }] })], undefined],
  ['nothing beside a proxy', [service('api'), service('caddy', publishes(443))], undefined],
])('suggests %s', (_, services, expected) => {
  const { suggestedRoute: route } = suggestRoute({ document: { services }, project }, dockerfiles);
  expect(route && `${route.service}:${route.port}`).toBe(expected);
});
