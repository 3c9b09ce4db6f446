interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly minItems?: number;
  readonly minimum?: number;
  readonly minLength?: number;
  readonly pattern?: string;
  readonly description?: string;
}

interface Operation {
  readonly operationId: string;
  readonly summary: string;
  readonly description?: string;
  readonly tags?: readonly string[];
  readonly parameters?: readonly {
    name: string;
    in: string;
    required?: boolean;
    description?: string;
    schema: Schema;
  }[];
  readonly requestBody?: { content: Record<string, { schema: Schema }> };
}

export interface ApiDocument {
  readonly paths: Record<string, Record<string, Operation>>;
  readonly components: { schemas: Record<string, Schema> };
}

/** A string's example is the first of these that matches its pattern. */
const sampleStrings = [
  'example',
  'https://example.com',
  '/data',
  '1.0.0',
  'shop/web',
  '0'.repeat(64),
  `sha256:${'0'.repeat(64)}`,
];

const deploy = { spec: { image: 'nginx:alpine' }, replicas: 3 };
const stack = { compose: { files: { 'compose.yaml': 'services: {web: {image: nginx}}' } } };

/** Examples for operations whose required fields alone do nothing useful. */
const sampleBodies: Readonly<Record<string, object>> = {
  deploy,
  planDeployment: deploy,
  deployStack: stack,
  planStack: stack,
};

/** Lists the operations of an OpenAPI document, each with an example of its required fields. */
export function apiOperations({ paths, components }: ApiDocument, origin: string) {
  const resolve = (schema: Schema): Schema => components.schemas[schema.$ref?.split('/').at(-1) ?? ''] ?? schema;

  function exampleOf(reference: Schema = {}): unknown {
    const schema = resolve(reference);
    if (schema.anyOf) return exampleOf(schema.anyOf[0]);
    if (schema.enum) return schema.enum[0];
    if ('const' in schema) return schema.const;
    switch (schema.type) {
      case 'object':
        return Object.fromEntries((schema.required ?? []).map((name) => [name, exampleOf(schema.properties?.[name])]));
      case 'array':
        return Array.from({ length: schema.minItems ?? 0 }, () => exampleOf(schema.items));
      case 'integer':
      case 'number':
        return Math.max(1, schema.minimum ?? 1);
      case 'boolean':
        return true;
      default:
        return sampleStrings
          .map((text) => text.padEnd(schema.minLength ?? 0, 'x'))
          .find((text) => new RegExp(schema.pattern ?? '', 'u').test(text));
    }
  }

  return Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => {
      const schema = operation.requestBody?.content['application/json']?.schema;
      const body = schema && (sampleBodies[operation.operationId] ?? exampleOf(schema));
      const query = (operation.parameters ?? [])
        .filter((one) => one.in === 'query' && one.required)
        .map(({ name }) => `${name}={${name}}`)
        .join('&');
      const target = `${path}${query && `?${query}`}`.replace(/\{(\w+)\}/g, (_, name: string) => name.toUpperCase());
      const lines = [`curl -X ${method.toUpperCase()} -H @auth-header.txt '${origin}${target}'`];
      if (schema) lines.push(`--json '${JSON.stringify(body)}'`);
      if (method === 'post' && operation.description?.includes('application/gzip')) {
        lines.push("-H 'Content-Type: application/gzip' --data-binary @archive.tar.gz");
      }
      return {
        ...operation,
        route: `${method.toUpperCase()} ${path}`,
        schema: schema && resolve(schema),
        body,
        command: lines.join(' '),
      };
    }),
  );
}
