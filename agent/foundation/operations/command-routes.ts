import Type, { type TProperties, type TSchema } from 'typebox';
import { Command } from '../../../protocol/schemas/commands.ts';
import type { CommandDefinition, CommandRoute } from '../catalog/core/command.ts';
import { run } from '../http/command.ts';
import { defineRoutes } from '../http/define-routes.ts';
import type { Routes } from '../http/route-context.ts';
import type { OperationsPlatform } from './api.ts';
import { runOperation } from './run-operation.ts';

const propertiesByKind = new Map<string, TProperties>(
  Command.anyOf.map(({ properties }) => [properties.kind.const, properties]),
);

/** Checks that a route's input is a part of its command, which the compiler cannot do. Returns the schema of its path. */
function paramsOf(kind: string, { at, query = {}, body }: CommandRoute): TSchema | undefined {
  const properties = propertiesByKind.get(kind) ?? {};
  const names: readonly string[] = at.match(/(?<=:)\w+/g) ?? [];
  const given = [...names, ...Object.keys(query), ...Object.keys(Object(body).properties ?? {})];
  const unknown = given.find((name) => !(name in properties));
  if (unknown !== undefined) throw new Error(`${at} takes ${unknown}, which ${kind} does not have`);
  if (names.length === 0) return undefined;
  return Type.Required(
    Type.Object(Object.fromEntries(Object.entries(properties).filter(([name]) => names.includes(name)))),
  );
}

const routeOfCommand = ({ kind, action }: CommandDefinition, route: CommandRoute) =>
  defineRoutes<OperationsPlatform>(route.tag, (api, { platform }) => {
    const { at, on, tag: _tag, returns, ...rest } = route;
    const [method, path = ''] = at.split(' ');
    const params = paramsOf(kind, route);
    const byStatus = 'type' in Object(returns) ? { 200: returns } : returns;
    api[method?.toLowerCase() as 'post' | 'put' | 'patch' | 'delete'](path, {
      ...rest,
      needs: [action, on],
      ...(params && { params }),
      ...(byStatus && { returns: byStatus }),
      async handle(request, reply) {
        const flags = Object.entries(route.query ? request.query : {}).map(([name, text]) => [name, text === 'true']);
        const body = route.body ? Object(request.body) : {};
        const command: Command = { ...body, ...Object.fromEntries(flags), ...Object(request.params), kind };
        if (byStatus !== undefined && 202 in byStatus) return runOperation(platform, request, reply, command);
        const result = await run(platform, request, reply, command);
        if (byStatus !== undefined && 201 in byStatus && (result.isNew || !(200 in byStatus))) reply.code(201);
        return result.body;
      },
    });
  });

/** Returns the routes that commands declare. */
export const commandRoutes = (definitions: readonly CommandDefinition[]): Routes<OperationsPlatform>[] =>
  definitions.flatMap((definition) => (definition.route ? routeOfCommand(definition, definition.route) : []));
