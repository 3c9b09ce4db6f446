import { expect, it } from 'vitest';
import { suggestRoute } from '../../../../agent/stacks/deploys/core/suggest-route.ts';
import type { StackApp } from '../../../../protocol/schemas/stacks/stack-document.ts';

const app = (name: string, more: Partial<StackApp> = {}): StackApp => ({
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

it.each<[string, StackApp[], string | undefined]>([
  ['a published port', [app('db', publishes(5_432)), app('ghost', publishes(2_368, 8_080))], 'ghost:2368'],
  ['the website before its tools', [app('adminer', publishes(8_080)), app('web', publishes(80))], 'web:80'],
  ['the port of a Dockerfile', [app('php'), app('api')], 'api:3000'],
  ['an exposed port', [app('api'), app('ui')], 'ui:5173'],
  ['PORT', [app('app', { spec: { image: 'x', env: { PORT: '4000' } } })], 'app:4000'],
  ['a known image', [app('web', { spec: { image: 'nginx:alpine' } })], 'web:80'],
  ['no internal app', [app('search')], undefined],
  ['no job', [app('api', { mode: 'job' })], undefined],
  ['no port on one address', [app('api', { spec: { image: 'x', ports: [{ container: 3_000 }] } })], undefined],
  ['nothing beside a route', [app('api'), app('web', { routes: [{ targetPort: 80 }] })], undefined],
  ['nothing beside a proxy', [app('api'), app('caddy', publishes(443))], undefined],
])('suggests %s', (_, apps, expected) => {
  const { suggestedRoute: route } = suggestRoute({ document: { apps }, project }, dockerfiles);
  expect(route && `${route.app}:${route.port}`).toBe(expected);
});
