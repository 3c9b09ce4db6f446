import { readFileSync } from 'node:fs';

type Paths = Record<string, Record<string, { readonly operationId: string; readonly 'x-example'?: object }>>;

const { paths }: { paths: Paths } = JSON.parse(
  readFileSync(new URL('../../protocol/openapi.json', import.meta.url), 'utf8'),
);
const operations = Object.values(paths).flatMap((byMethod) => Object.values(byMethod));

/** Returns the request body that the API reference shows for an operation. */
export const exampleBodyOf = (id: string): object | undefined =>
  operations.find(({ operationId }) => operationId === id)?.['x-example'];
