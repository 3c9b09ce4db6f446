import { STATUS_CODES } from 'node:http';
import Type, { type Static, type TSchema } from 'typebox';
import { limits } from '../../../protocol/limits.ts';
import { Problem } from '../../../protocol/schemas/foundation/common.ts';
import { compareText } from '../lib/core/order.ts';

/** Every schema that a route has referred to, directly or through another schema, by `$id`. */
const named = new Map<string, object>();

/** Returns the schemas that routes refer to, by name and sorted. Call it after all routes are registered. */
export function namedSchemas(): Record<string, object> {
  const copies = new Map<string, object>();
  // The loop also visits the nested schemas that it adds.
  for (const [id, schema] of named) copies.set(id, withReferences(schema, schema));
  return Object.fromEntries([...copies].sort(([a], [b]) => compareText(a, b)));
}

/** Returns a reference to a schema with an `$id`, keeping its static type. The schema becomes a component of the OpenAPI document. */
export const ref = <T extends TSchema>(schema: T) => Type.Unsafe<Static<T>>(referenceTo(schema));

function referenceTo(schema: object): { $ref: string } {
  const id = idOf(schema);
  if (!named.has(id)) named.set(id, schema);
  return { $ref: `${id}#` };
}

function idOf(schema: object): string {
  if ('$id' in schema && typeof schema.$id === 'string') return schema.$id;
  throw new Error('a schema without $id has no name');
}

/** Copies a schema, replacing every nested named schema with a reference. */
function withReferences(part: object, root: object): object {
  if (part !== root && '$id' in part) return referenceTo(part);
  const copy = (value: unknown): unknown =>
    typeof value === 'object' && value !== null ? withReferences(value, root) : value;
  if (Array.isArray(part)) return part.map(copy);
  return Object.fromEntries(Object.entries(part).map(([key, value]) => [key, copy(value)]));
}

/** Returns the schema of one page of a list. */
export const pageOf = (schema: TSchema) =>
  Type.Object({
    items: Type.Array(ref(schema), { maxItems: limits.pageItems }),
    nextCursor: Type.Optional(
      Type.String({ description: 'Pass as `cursor` to get the next page. Absent on the last page.' }),
    ),
  });

/** The query parameter of a list that can also return only its changes. */
export const sinceQuery = {
  since: Type.Optional(
    Type.String({
      pattern: '^(0|[0-9a-f]{16}\\.[0-9]{1,15})$',
      description: 'Return only the changes since this `revision` of an earlier response. Start with 0.',
    }),
  ),
};

/** Returns the schema of a page or, with `since`, a delta. A client first sends `since=0`, then reads the list, then polls. */
export const pageOrChangesOf = (schema: TSchema) =>
  Type.Object({
    ...pageOf(schema).properties,
    revision: Type.Optional(
      Type.String({ description: 'Pass as `since` in the next request. Only returned with `since`.' }),
    ),
    removed: Type.Optional(
      Type.Array(Type.String(), { description: 'Ids of the removed items. Only returned with `since`.' }),
    ),
    stale: Type.Optional(
      Type.Boolean({
        description:
          'If true, reload the list: too much has changed, or this member does not know the revision. Only returned with `since`.',
      }),
    ),
  });

/** The path parameters of all routes below a container. */
export const containerParams = Type.Object({
  container: Type.String({
    pattern: '^[a-zA-Z0-9][a-zA-Z0-9_.-]*$',
    maxLength: 200,
    description: 'A container id, a prefix of it (at least 6 characters), or a container name.',
  }),
});

/** The paging parameters that every list accepts in addition to its filters. */
export const pageQuery = {
  limit: Type.Optional(Type.Integer({ minimum: 1, maximum: limits.pageItems, default: limits.pageItems })),
  cursor: Type.Optional(
    Type.String({
      pattern: '^[A-Za-z0-9_-]+$',
      maxLength: 1_024,
      description: 'The `nextCursor` of the previous page.',
    }),
  ),
};

export const query = <P extends Type.TProperties>(properties: P) =>
  Type.Object(properties, { additionalProperties: false });

/** Returns the schema of a boolean query parameter, such as `?force=true`. */
export const flag = (description: string) =>
  Type.Optional(Type.Union([Type.Literal('true'), Type.Literal('false')], { description }));

export const force = { force: flag('Delete even if it is in use.') };

const problem = {
  description: 'An error, as a problem document (RFC 9457)',
  content: { 'application/problem+json': { schema: ref(Problem) } },
};

/** Declares a route's responses by status, and adds the problem document that any route may return. */
export function responses(byStatus: Readonly<Record<number, object>>): Record<string, object> {
  const described = Object.entries(byStatus).map(([status, schema]) => {
    // @fastify/swagger ignores its own keyword next to a reference.
    return [
      status,
      { ['$ref' in schema ? 'description' : 'x-response-description']: STATUS_CODES[status], ...schema },
    ] as const;
  });
  return { ...Object.fromEntries(described), default: problem };
}

/** Documents a stream of server-sent events, given the schema of the JSON data for each event name. */
export function eventStream(dataByEvent: Readonly<Record<string, TSchema>>) {
  const events = Object.entries(dataByEvent).map(([event, data]) => Type.Object({ event: Type.Literal(event), data }));
  return { description: 'Server-sent events', content: { 'text/event-stream': { schema: Type.Union(events) } } };
}
