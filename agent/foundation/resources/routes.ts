import type { FastifyReply, FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { actionOf } from '../../../protocol/foundation/actions.ts';
import { routeOf } from '../../../protocol/resources/client.ts';
import { capitalize } from '../../../protocol/resources/columns.ts';
import { exampleOf, propertiesOf } from '../../../protocol/resources/fields.ts';
import type { ResourceId, ResourceKind, ResourceTypes } from '../../../protocol/resources/resource.ts';
import { idProperties, pathOf, pluralOf } from '../../../protocol/resources/resource.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type { Resource } from '../catalog/core/permission.ts';
import { resourceRecords } from '../catalog/core/resource-records.ts';
import { actorOf, run, sendItem } from '../http/command.ts';
import type { RouteAdder } from '../http/define-routes.ts';
import { defineRoutes } from '../http/define-routes.ts';
import type { Routes } from '../http/route-context.ts';
import { flag, query, ref } from '../http/schemas.ts';
import { deadlineAfter } from '../lib/deadline-after.ts';
import type { ResourcesPlatform } from './api.ts';
import { findRecord, listRecords, notFound, ownerResource, summaryOf } from './core/items.ts';
import type { Handled } from './put-item.ts';
import { checkValues, putItem } from './put-item.ts';
import type { HookContext, Served } from './serve-resource.ts';

/** A hook may talk to another server. */
const HOOK_MS = 120_000;

const outcome = {
  isNew: Type.Boolean(),
  changed: Type.Array(Type.String(), { description: 'The fields and derived values that are different from before.' }),
};
const dryRun = flag('Check the request and return its result, but change nothing and contact no other server.');

const contextOf = (platform: ResourcesPlatform, request: FastifyRequest): HookContext<ResourcesPlatform> => ({
  platform,
  request,
  signal: AbortSignal.any([request.signal, deadlineAfter(HOOK_MS)]),
});

function idIn({ params, query }: FastifyRequest): ResourceId {
  const { name } = Object(params);
  const { team } = Object(query);
  return { ...(name !== undefined && { name }), ...(team !== undefined && { team }) };
}

const readResource = ({ isPublic }: ResourceKind, id: ResourceId): Resource =>
  isPublic && id.team === undefined ? { type: 'self' } : ownerResource(id);

async function present(
  { hooks }: Handled,
  records: readonly ResourceTypes['record'][],
  context: HookContext<ResourcesPlatform>,
) {
  const summaries = records.map(summaryOf);
  return summaries.length === 0 ? [] : ((await hooks.present?.(summaries, context)) ?? summaries);
}

function readable(handled: Handled, platform: ResourcesPlatform, request: FastifyRequest) {
  const all = listRecords(platform.resources.view, handled.kind);
  const records = all.filter((record) => request.may('read', readResource(handled.kind, record)));
  return present(handled, records, contextOf(platform, request));
}

/** Returns the record that a request names. @throws ShoalError not-found */
function requireRecord(kind: ResourceKind, { resources }: ResourcesPlatform, request: FastifyRequest) {
  const record = findRecord(resources.view, kind, idIn(request));
  if (record === undefined) throw new ShoalError('not-found', notFound(kind, idIn(request)));
  return record;
}

async function deleteItem(handled: Handled, platform: ResourcesPlatform, request: FastifyRequest, reply: FastifyReply) {
  const { kind, hooks } = handled;
  const command = { kind: actionOf(kind, 'delete'), ...idIn(request) } as Command;
  request.authorize(command.kind, ownerResource(idIn(request)));
  if (hooks.beforeDelete !== undefined) {
    platform.resources.dryRun(command, actorOf(request));
    const names = Object.keys(kind.collection?.deleteOptions ?? {});
    const options = Object.fromEntries(names.map((name) => [name, Object(request.query)[name] === 'true']));
    await hooks.beforeDelete(requireRecord(kind, platform, request), options, contextOf(platform, request));
  }
  await run(platform, request, reply, command);
}

/** Returns what the routes of one item have in common. Without a team in the query, the handler must check the permission again. */
function shapeOf(kind: ResourceKind) {
  const { name, team } = idProperties(kind);
  return {
    path: name === undefined ? `/v1/settings/${kind.name}` : `/v1/${pluralOf(kind.name)}/:name`,
    owner: team === undefined ? ('mesh' as const) : ('team' as const),
    article: name === undefined ? 'the' : indefiniteArticleOf(kind.noun),
    input: { ...(name && { params: Type.Object({ name }) }), query: { ...(team && { team }) } },
  };
}

const indefiniteArticleOf = (noun: string): string => (/^[aeiou]/.test(noun) ? 'an' : 'a');

function addChangeRoutes(api: RouteAdder, handled: Handled, platform: ResourcesPlatform): void {
  const { kind, hooks } = handled;
  const { path, owner, article, input } = shapeOf(kind);
  const action = actionOf(kind, 'put');
  const saved = Type.Intersect([ref(kind.item), Type.Object(outcome)]);
  api.put(path, {
    ...input,
    id: routeOf(kind, 'put'),
    needs: [action, owner],
    summary: `Create or update ${article} ${kind.noun}`,
    description: kind.purpose,
    query: { ...input.query, dryRun },
    body: kind.change,
    example: exampleOf(kind.fields),
    returns: { 200: saved, 201: saved },
    async handle(request, reply) {
      const id = idIn(request);
      const context = contextOf(platform, request);
      request.authorize(action, ownerResource(id));
      const isDryRun = request.query.dryRun === 'true';
      const { record, isNew, changed } = await putItem(handled, id, isDryRun, context, reply);
      const [item] = await present(handled, [record], context);
      return reply.code(isNew && !isDryRun ? 201 : 200).send({ ...item, isNew, changed });
    },
  });
  for (const [verb, { help, fields }] of Object.entries(kind.actions ?? {}))
    api.post(`${path}/${verb}`, {
      ...input,
      id: routeOf(kind, verb),
      needs: [action, owner],
      config: { isNoCommand: true },
      summary: `${capitalize(verb)} ${article} ${kind.noun}`,
      description: help,
      ...(fields && { body: query(propertiesOf(fields)), example: exampleOf(fields) }),
      async handle(request) {
        request.authorize(action, ownerResource(idIn(request)));
        const values = fields ? checkValues({ fields }, {}, Object(request.body)) : {};
        await hooks.actions?.[verb]?.(requireRecord(kind, platform, request), values, contextOf(platform, request));
      },
    });
}

const collectionRoutes = (handled: Handled) =>
  defineRoutes<ResourcesPlatform>(pluralOf(handled.kind.name), (api, { platform }) => {
    const { kind } = handled;
    const { path, owner, article, input } = shapeOf(kind);
    const needs = ['read', kind.isPublic ? 'self' : owner] as const;
    const options = Object.entries(kind.collection?.deleteOptions ?? {});
    api.list(`/v1/${pluralOf(kind.name)}`, {
      id: routeOf(kind, 'list'),
      needs,
      summary: `List ${pluralOf(kind.noun)}`,
      item: kind.item,
      handle: (request) => readable(handled, platform, request),
      keyOf: pathOf,
    });
    api.get(path, {
      ...input,
      id: routeOf(kind, 'get'),
      needs,
      summary: `Get ${article} ${kind.noun}`,
      returns: kind.item,
      async handle(request, reply) {
        request.authorize('read', readResource(kind, idIn(request)));
        const record = requireRecord(kind, platform, request);
        const revision = platform.resources.revisionOf(resourceRecords(kind).key(record)) ?? '';
        const [item] = await present(handled, [record], contextOf(platform, request));
        return sendItem(reply, item && { item, revision }, notFound(kind, record));
      },
    });
    addChangeRoutes(api, handled, platform);
    api.delete(path, {
      ...input,
      id: routeOf(kind, 'delete'),
      needs: [actionOf(kind, 'delete'), owner],
      summary: `Delete ${article} ${kind.noun}`,
      description: kind.deletion,
      query: { ...input.query, ...Object.fromEntries(options.map(([name, { label }]) => [name, flag(`${label}.`)])) },
      handle: (request, reply) => deleteItem(handled, platform, request, reply),
    });
  });

const settingRoutes = (settings: readonly Handled[]) =>
  defineRoutes<ResourcesPlatform>('settings', (api, { platform }) => {
    api.get('/v1/settings', {
      id: 'getSettings',
      needs: ['read', 'self'],
      description: 'Returns the settings of the mesh that are set or have defaults, and that the caller may read.',
      returns: Type.Object(Object.fromEntries(settings.map(({ kind }) => [kind.name, Type.Optional(ref(kind.item))]))),
      async handle(request) {
        const found = settings.map(async (each) => [each.kind.name, ...(await readable(each, platform, request))]);
        return Object.fromEntries(await Promise.all(found));
      },
    });
    for (const each of settings) addChangeRoutes(api, each, platform);
    api.delete('/v1/settings/:setting', {
      id: 'deleteSetting',
      needs: ['setting.delete', 'mesh'],
      description: 'Removes a setting. One that needs no field returns to its defaults.',
      params: Type.Object({ setting: Type.Enum(settings.map(({ kind }) => kind.name)) }),
      async handle(request, reply) {
        const named = settings.find(({ kind }) => kind.name === request.params.setting);
        if (named !== undefined) await deleteItem(named, platform, request, reply);
      },
    });
  });

/** Returns the routes of all resources. */
export function resourceRoutes<P extends ResourcesPlatform>(served: readonly Served<P>[]): Routes<P>[] {
  const all: readonly Handled[] = served;
  const collections = all.filter(({ kind }) => kind.collection !== undefined);
  return [...collections.map(collectionRoutes), settingRoutes(all.filter((each) => !collections.includes(each)))];
}
