/** The parts of a JSON Schema that the API reference shows. */
export interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly description?: string;
}

export interface ApiField {
  readonly name: string;
  readonly required?: boolean | undefined;
  readonly description?: string | undefined;
  readonly schema: Schema;
}

interface Body {
  readonly description?: string;
  /** By media type. */
  readonly content?: Readonly<Record<string, { readonly schema: Schema }>>;
}

interface Operation {
  readonly operationId: string;
  readonly summary: string;
  readonly description?: string;
  readonly tags?: readonly string[];
  readonly parameters?: readonly (ApiField & { readonly in: string })[];
  readonly requestBody?: Body;
  readonly responses: Readonly<Record<string, Body>>;
  readonly 'x-codeSamples': readonly { readonly source: string }[];
}

export interface ApiDocument {
  readonly paths: Record<string, Record<string, Operation>>;
  readonly components: { schemas: Record<string, Schema> };
}

/** Lists the operations of an OpenAPI document. Their example commands call `origin`. */
export const apiOperations = ({ paths }: ApiDocument, origin: string) =>
  Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({
      ...operation,
      route: `${method.toUpperCase()} ${path}`,
      body: operation.requestBody?.content?.['application/json']?.schema,
      // Both `https` and `wss` lose their "s" if the origin has none.
      command: operation['x-codeSamples'][0]?.source.replace('s://ADDRESS:7443', origin.slice('http'.length)),
    })),
  );

export type ApiOperation = ReturnType<typeof apiOperations>[number];

/** Describes a schema in TypeScript's notation, such as `Host[]` or `"on" | "off"`. */
export function typeOf(schema: Schema): string {
  if (schema.$ref !== undefined) return schema.$ref.slice(schema.$ref.lastIndexOf('/') + 1);
  if (schema.anyOf !== undefined) return [...new Set(schema.anyOf.map(typeOf))].join(' | ');
  if (schema.items !== undefined) return `${typeOf(schema.items).replace(/.* \| .*/, '($&)')}[]`;
  const values = 'const' in schema ? [schema.const] : schema.enum;
  return values?.map((value) => JSON.stringify(value)).join(' | ') ?? schema.type ?? '';
}

/** Lists the fields of an object or of an array's items. For a union of several objects, it lists the alternatives. */
export function fieldsOf(schema: Schema, api: ApiDocument): readonly ApiField[] {
  if (schema.$ref !== undefined) return fieldsOf(api.components.schemas[typeOf(schema)] ?? {}, api);
  if (schema.items !== undefined) return fieldsOf(schema.items, api);
  const objects = schema.anyOf?.filter((one) => fieldsOf(one, api).length > 0) ?? [];
  if (objects.length > 1) return objects.map((one, index) => ({ name: `(${index + 1})`, schema: one }));
  if (objects[0] !== undefined) return fieldsOf(objects[0], api);
  return Object.entries(schema.properties ?? {}).map(([name, field]) => ({
    name,
    required: schema.required?.includes(name),
    description: field.description,
    schema: field,
  }));
}
