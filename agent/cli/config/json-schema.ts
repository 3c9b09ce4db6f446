import { withoutUnit } from '../../../protocol/resources/notation.ts';
import type { Kind } from './kind.ts';
import { keysAfter, kindAt } from './kinds/index.ts';
import { type Path, quantityOf, ruleAt, type Schema } from './values.ts';

const closed = (properties: object, required: readonly string[] = []) => ({
  type: 'object',
  properties,
  additionalProperties: false,
  ...(required.length > 0 && { required }),
});

const oneKey = (key: string, description: string) => closed({ [key]: { type: 'string', description } }, [key]);

const definitions = {
  secret: {
    anyOf: [
      oneKey('env', 'An environment variable that starts with MESH_. If it is not set, the stored value is kept.'),
      oneKey('file', 'A file, relative to this one. If it is missing, the stored value is kept.'),
    ],
  },
  variable: { anyOf: [{ type: ['string', 'number', 'boolean'] }, { $ref: '#/definitions/secret' }] },
  file: { anyOf: [{ $ref: '#/definitions/variable' }, oneKey('base64', 'Binary content.')] },
};

const mapSchemas = (
  schemas: Readonly<Record<string, Schema>>,
  change: (name: string, schema: Schema) => [string, object],
) => Object.fromEntries(Object.entries(schemas).map(([name, schema]) => change(name, schema)));

/** Converts a schema of the API to the form of the files. */
function fieldSchema(kind: Kind, schema: Schema, path: Path): object {
  const { anyOf, items, properties, patternProperties, required = [], description } = schema;
  const rule = schema.type === 'string' ? ruleAt(kind, path) : undefined;
  if (rule) return { description, anyOf: [{ $ref: `#/definitions/${rule.level}` }] };
  if (anyOf) return { description, anyOf: anyOf.map((each) => fieldSchema(kind, each, path)) };
  if (items) return { ...schema, items: fieldSchema(kind, items, [...path, 0]) };
  if (patternProperties)
    return {
      ...schema,
      patternProperties: mapSchemas(patternProperties, (name, each) => [
        name,
        fieldSchema(kind, each, [...path, name]),
      ]),
    };
  if (properties === undefined) return { ...schema, $id: undefined };
  const fields = mapSchemas(properties, (name, each) => {
    const { type } = quantityOf(name) ?? {};
    const about = [each.description, `Write the ${type} with its unit.`].join(' ').trim();
    return [
      withoutUnit(name),
      type ? { type: ['string', 'number', 'null'], description: about } : fieldSchema(kind, each, [...path, name]),
    ];
  });
  return closed(fields, required.map(withoutUnit));
}

function schemaAt(path: string): object {
  const kind = kindAt(path);
  const keys = keysAfter(path);
  const own = Object(kind && fieldSchema(kind, kind.schema, []));
  if (kind?.scalar) return own.properties[withoutUnit(kind.scalar)];
  if (keys.includes('*')) return { type: 'object', additionalProperties: schemaAt(`${path}/*`) };
  const nested = keys.map((key) => [key, schemaAt(path ? `${path}/${key}` : key)]);
  return closed({ ...own.properties, ...Object.fromEntries(nested) }, own.required);
}

/** Returns the JSON Schema of the files, for editors. */
export function configSchemaText(): string {
  const scope = {
    description: 'What the files describe completely, and so what may be pruned.',
    anyOf: [{ enum: ['mesh', 'partial'] }, oneKey('team', 'The team, with all that it owns.')],
  };
  const schema = {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'Shoal configuration',
    ...closed({ scope, ...Object(schemaAt('')).properties }),
    definitions,
  };
  return `${JSON.stringify(schema, undefined, 1)}\n`;
}
