import Type from 'typebox';

/** Defines the body of an API request. Unknown fields are rejected, so that a misspelled field is not silently ignored. */
export const requestBody = <P extends Type.TProperties>($id: string, properties: P, description?: string) =>
  Type.Object(properties, { $id, additionalProperties: false, ...(description === undefined ? {} : { description }) });

/** Defines a command: its kind, the names from the request's path, and the fields of its body. */
export const command = <K extends string, P extends Type.TProperties>(kind: K, properties: P) =>
  Type.Object({ kind: Type.Literal(kind), ...properties }, { additionalProperties: false });

/** Allows null as well as a value. In a request, null removes the current value. */
export const orNull = <S extends Type.TSchema>(schema: S) => Type.Union([schema, Type.Null()]);

/** Describes a request that changes only the fields that it contains. */
export const PARTIAL_UPDATE = 'Omitted fields keep their value.';
/** Describes a partial update whose fields may be null. */
export const NULLABLE_UPDATE = `${PARTIAL_UPDATE} Set a field to null to remove its value.`;

/** The field of a command that deletes something even if it is in use. */
export const force = Type.Optional(Type.Boolean());

/** The body of a request that takes no parameters. An empty object is accepted. */
export const NoRequest = requestBody('NoRequest', {});
