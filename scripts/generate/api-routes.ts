import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { APPROVAL_FIELD } from '../../protocol/foundation/approvals.ts';
import type { Generated } from '../generate.ts';

/** The subset of JSON Schema that the API's routes use. */
interface Schema {
  readonly $ref?: string;
  /** On a request body, the name of the schema that it is a copy of. */
  readonly title?: string;
  readonly type?: string;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
}

/** Schemas by media type. */
type Content = Readonly<Record<string, { readonly schema: Schema }>>;

interface Parameter {
  readonly in: string;
  readonly name: string;
  readonly required?: boolean;
  readonly schema: Schema;
}

interface Route {
  readonly operationId: string;
  readonly parameters?: readonly Parameter[];
  readonly requestBody?: { readonly required: boolean; readonly content: Content } | undefined;
  readonly responses: Readonly<Record<string, { readonly content?: Content }>>;
}

interface OpenApi {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Route>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

/** The file in `protocol/schemas` that exports a schema, and the name of the export. */
interface SchemaExport {
  readonly file: string;
  readonly name: string;
}

/**
 * Generates the route table of `protocol/api-client.ts` from the OpenAPI document.
 *
 * A named schema becomes a reference to its TypeBox type instead of a copy, which keeps branded ids intact.
 */
export async function apiRoutes(root: string, openApiText: string): Promise<Generated> {
  const document: OpenApi = JSON.parse(openApiText);
  const routes = Object.entries(document.paths)
    .flatMap(([path, byMethod]) =>
      Object.entries(byMethod).map(([method, route]) => ({ path, method, route: withoutApprovals(route) })),
    )
    // Sorted by name, so that the file does not depend on the order in which modules register their routes.
    .sort((a, b) => (a.route.operationId < b.route.operationId ? -1 : 1));
  const types = routes.flatMap(({ route }) => routeType(route, document)).join('\n');
  const usedIds = new Set(Array.from(types.matchAll(/Schemas\['(\w+)'\]/g), ([, id = '']) => id));
  const lines = [
    '// Generated from the API routes by scripts/generate.ts. Do not edit.',
    ...schemaTypes([...usedIds].sort(), await findSchemaExports(join(root, 'protocol', 'schemas'))),
    '',
    'export interface RouteTypes {',
    types,
    '}',
    '',
    'export const routes = {',
    ...routes.map(({ path, method, route }) => routeEntry(path, method, route)),
    '} as const;',
    '',
  ];
  return { path: 'protocol/generated/api-routes.ts', text: lines.join('\n') };
}

/** Returns a route with the body that it declares itself. A client passes `approvedNeeds` to `buildRequest`, beside the body. */
function withoutApprovals(route: Route): Route {
  const { requestBody } = route;
  const schema = requestBody?.content['application/json']?.schema ?? {};
  const { [APPROVAL_FIELD]: field, ...properties } = schema.properties ?? {};
  if (requestBody === undefined || field === undefined) return route;
  if (!requestBody.required) return { ...route, requestBody: undefined };
  const own = schema.title === undefined ? { ...schema, properties } : { $ref: schema.title };
  return { ...route, requestBody: { ...requestBody, content: { 'application/json': { schema: own } } } };
}

/** Finds every exported schema that has an `$id`, by importing the files of `folder`. */
async function findSchemaExports(folder: string): Promise<ReadonlyMap<string, SchemaExport>> {
  const byId = new Map<string, SchemaExport>();
  const files = (await readdir(folder, { recursive: true })).filter((file) => file.endsWith('.ts')).sort();
  for (const file of files) {
    const exports: Readonly<Record<string, unknown>> = await import(pathToFileURL(join(folder, file)).href);
    for (const [name, value] of Object.entries(exports)) {
      // A resource has its schemas as members.
      const { item, change } = Object(value);
      for (const [member, schema] of Object.entries({ '': value, '.item': item, '.change': change })) {
        const id: unknown = Object(schema).$id;
        if (typeof id === 'string' && !byId.has(id)) byId.set(id, { file, name: name + member });
      }
    }
  }
  return byId;
}

function schemaTypes(ids: readonly string[], exports: ReadonlyMap<string, SchemaExport>): string[] {
  const members = ids.map((id) => {
    const found = exports.get(id);
    if (found === undefined) throw new Error(`A route uses the schema ${id}. Export it from protocol/schemas.`);
    return `  ${id}: Static<typeof import('../schemas/${found.file}').${found.name}>;`;
  });
  return ["import type { Static } from 'typebox';", '', 'interface Schemas {', ...members, '}'];
}

function routeEntry(path: string, method: string, route: Route): string {
  const fields = [`method: '${method.toUpperCase()}'`, `path: '${path}'`];
  if (route.requestBody !== undefined) fields.push('hasBody: true');
  if (route.parameters?.some(({ name }) => name === 'idempotency-key')) fields.push('hasIdempotencyKey: true');
  return `  ${route.operationId}: { ${fields.join(', ')} },`;
}

function routeType(route: Route, document: OpenApi): string[] {
  const members = [`request: { ${requestMembers(route, document).join('; ')} }`, ...responseMembers(route)];
  return [`  ${route.operationId}: {`, ...members.map((member) => `    ${member};`), '  };'];
}

/** Parts that a route does not have are typed `never`, so that passing one does not compile. */
function requestMembers({ parameters = [], requestBody }: Route, document: OpenApi): string[] {
  const group = (name: string, place: string): string => {
    const found = parameters.filter((parameter) => parameter.in === place);
    if (found.length === 0) return `${name}?: never`;
    const fields = found.map((each) => member(each.name, each.required === true, parameterType(each)));
    const isRequired = found.some((each) => each.required === true);
    return member(name, isRequired, `{ ${fields.join('; ')} }`);
  };
  const body = requestBody?.content['application/json']?.schema;
  const resolved = body?.$ref === undefined ? body : document.components.schemas[idOf(body.$ref)];
  const isBodyRequired = (resolved?.required ?? []).length > 0;
  const bodyMember = body === undefined ? 'body?: never' : member('body', isBodyRequired, typeOf(body));
  return [group('params', 'path'), group('query', 'query'), bodyMember];
}

/** A URL carries only text, so a number is fine as a path segment, and a boolean as `true` or `false`. */
function parameterType(parameter: Parameter): string {
  const type = typeOf(parameter.schema);
  if (type === "'true' | 'false'") return 'boolean';
  return parameter.in === 'path' && type === 'string' ? 'string | number' : type;
}

function responseMembers({ responses }: Route): string[] {
  const successes = Object.entries(responses).filter(([status]) => status.startsWith('2'));
  const schemasOf = (mediaType: string) => successes.flatMap(([, { content }]) => content?.[mediaType]?.schema ?? []);
  const json = schemasOf('application/json');
  const isEmpty = successes.some(([, { content }]) => content === undefined);
  const members = {
    response: [...json.map(typeOf), ...(isEmpty ? ['undefined'] : [])],
    item: json.flatMap(({ properties }) => (properties?.nextCursor && properties.items?.items) ?? []).map(typeOf),
    event: schemasOf('text/event-stream').map(typeOf),
    line: schemasOf('application/x-ndjson').map(typeOf),
  };
  return Object.entries(members).flatMap(([name, types]) => (types.length === 0 ? [] : `${name}: ${union(types)}`));
}

/** Returns the TypeScript type of a schema. */
function typeOf(schema: Schema): string {
  if (schema.$ref !== undefined) return `Schemas['${idOf(schema.$ref)}']`;
  if (schema.enum !== undefined) return union(schema.enum.map((value) => JSON.stringify(value).replaceAll('"', "'")));
  if (schema.anyOf !== undefined) return union(schema.anyOf.map(typeOf));
  if (schema.allOf !== undefined) return schema.allOf.map(typeOf).join(' & ');
  if (schema.type === 'array') return `Array<${typeOf(schema.items ?? {})}>`;
  if (schema.type !== 'object') return schema.type === 'integer' ? 'number' : (schema.type ?? 'unknown');
  if (schema.properties === undefined) return 'Record<string, unknown>';
  const fields = Object.entries(schema.properties).map(([name, property]) =>
    member(name, schema.required?.includes(name) === true, typeOf(property)),
  );
  return `{ ${fields.join('; ')} }`;
}

const idOf = (ref: string): string => ref.slice(ref.lastIndexOf('/') + 1);
const union = (types: readonly string[]): string => [...new Set(types)].join(' | ');
const member = (name: string, isRequired: boolean, type: string): string =>
  `${/^\w+$/.test(name) ? name : `'${name}'`}${isRequired ? '' : '?'}: ${type}`;
