import type { StackRequest } from '../../../../protocol/schemas/stacks/stack.ts';
import type { OverrideSelector } from '../../../../protocol/schemas/stacks/stack-review.ts';
import type { RouteRequest } from '../../../../protocol/schemas/traffic/route.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, onMesh } from '../../framework/agent-scenario.ts';

// Loading a library takes real time, during which the virtual clock would run on.
await Promise.all([import('bcryptjs'), import('../../../../agent/stacks/deploys/source/load-request.ts')]);

export const context = { actor: { id: 'admin', role: 'admin' as const }, signal: new AbortController().signal };

export type Services = Record<string, string>;
export type TestStack = ReturnType<typeof stackOn>;

/** Deploys and inspects a stack. Each service is given as the keys of a flow mapping. They may start with an image. */
export function stackOn(mesh: MemoryMesh, name = 'shop', via = 1) {
  const { stacks, ingress } = mesh.host(via).platform;
  const requestOf = (services: Services, options?: StackRequest) => {
    const lines = Object.entries(services).map(
      ([key, keys]) => `  ${key}: { ${keys.startsWith('image:') ? '' : 'image: "test:1",'} ${keys} }`,
    );
    return {
      compose: { files: { 'compose.yaml': ['volumes: { one: {}, two: {} }', 'services:', ...lines].join('\n') } },
      autoPorts: true,
      prune: true,
      ...options,
    };
  };
  const commandOf = (services: Services, options?: StackRequest) =>
    mesh.settle(stacks.deployCommand(name, requestOf(services, options), context));
  return {
    commandOf,
    up: async (services: Services, options?: StackRequest) => deployed(mesh, via, await commandOf(services, options)),
    plan: (services: Services, options?: StackRequest) =>
      mesh.settle(stacks.plan(name, requestOf(services, options), context)),
    rollBack: async () => deployed(mesh, via, await mesh.settle(stacks.rollbackCommand(name, undefined, context))),
    reset: async (reset: OverrideSelector) =>
      deployed(mesh, via, await mesh.settle(stacks.deployCommand(name, { reset }, context))),
    overrides: () =>
      stacks
        .overrides(name)
        .map(({ field }) => field)
        .sort(),
    put: (route: RouteRequest) => mesh.run(via, { kind: 'route.put', stack: name, app: 'web', ...route }),
    routes: () => ingress.routes({ stack: name }),
    options: () => ingress.routes({ stack: name })[0]?.options,
  };
}

export const scenario = (play: (stack: TestStack, mesh: MemoryMesh) => Promise<void>) => () =>
  onMesh({ hosts: 2, latencyMs: 2, localImages: ['other:1'] }, (mesh) => play(stackOn(mesh), mesh));
export const routed = (settings = '', route = 'a.test:80') =>
  `x-shoal: { routes: [{ route: "${route}", ${settings} }] }`;
export const named = { host: 'a.test', targetPort: 80 };
export const withPassword = 'policies: [{ basicAuth: [{ name: al, password: hunter2 }] }]';
