import Type from 'typebox';
import { NetworkExceptions } from '../../../../protocol/schemas/traffic/egress.ts';
import { FloatingAddressRequest } from '../../../../protocol/schemas/traffic/floating.ts';
import { defineKind, type Kind } from '../kind.ts';
import { isExportedApp } from './read-app.ts';

const exceptions = defineKind({
  noun: 'network exceptions of app',
  path: 'stacks/*/apps/*/networkExceptions',
  schema: NetworkExceptions,
  resets: { canReachMetadata: false, canUseAnyAddress: false },
  isImplicit: true,
  isOfMeshAdmins: true,
  needs: 'network-exceptions.set',
  routes: ['setNetworkExceptions'],
  read: (mesh) =>
    mesh.fromItems(mesh.list('listAppAddresses'), async (values, stack) =>
      (await isExportedApp(stack, values.app, mesh)) ? { names: [stack.name, values.app], values } : undefined,
    ),
  put: ({ names: [stack = '', app = ''], change }, { api }) =>
    api.call('setNetworkExceptions', { params: { stack, app }, body: change }),
});

const floatingAddresses = defineKind({
  noun: 'floating address of app',
  path: 'stacks/*/apps/*/floatingAddress',
  schema: Type.Object(
    { ...FloatingAddressRequest.properties, ports: Type.Required(FloatingAddressRequest).properties.ports },
    { additionalProperties: false },
  ),
  isOfMeshAdmins: true,
  isPrunedFirst: true,
  needs: 'floating-app.put',
  routes: ['takeFloatingAddress', 'releaseFloatingAddress'],
  read: (mesh) =>
    mesh.fromItems(
      mesh.find('getFloatingAddresses').then((found) => found?.items ?? []),
      (values, stack) => ({ names: [stack.name, values.app ?? ''], values }),
    ),
  put: ({ names: [stack = '', app = ''], values }, { api }) =>
    api.call('takeFloatingAddress', { query: { stack, app }, body: values }),
  remove: ({ names: [stack = '', app = ''] }, { api }) => api.call('releaseFloatingAddress', { query: { stack, app } }),
});

/** What only mesh admins decide about an app: the addresses that it may reach or send from, and its floating address. */
export const appAddressKinds: readonly Kind[] = [exceptions, floatingAddresses];
