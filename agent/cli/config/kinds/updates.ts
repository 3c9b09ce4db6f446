import { UpdatePolicy } from '../../../../protocol/schemas/data/update.ts';
import { defineKind } from '../kind.ts';

/** What users have chosen for the image updates of a stack. What its Compose files say is exported with those. */
export const updatesKind = defineKind({
  noun: 'image updates of stack',
  path: 'stacks/*/updates',
  schema: UpdatePolicy,
  resets: Object.fromEntries(Object.keys(UpdatePolicy.properties).map((name) => [name, undefined])),
  needs: 'updates.set',
  routes: ['setUpdates'],
  read: (mesh) =>
    mesh.fromItems(mesh.list('listUpdates'), ({ chosen }, { name }) =>
      Object.keys(chosen).length === 0 ? undefined : { names: [name], values: chosen },
    ),
  put: ({ names: [stack = ''], values }, { api }) =>
    api.call('setUpdates', { params: { stack }, body: { ...values, reset: true } }),
  remove: ({ names: [stack = ''] }, { api }) => api.call('setUpdates', { params: { stack }, body: { reset: true } }),
});
