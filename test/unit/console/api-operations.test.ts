import { readFileSync } from 'node:fs';
import { Check } from 'typebox/value';
import { expect, it } from 'vitest';
import { apiOperations } from '../../../console/screens/settings/api-operations.ts';

const document = JSON.parse(readFileSync(new URL('../../../protocol/openapi.json', import.meta.url), 'utf8'));
const operations = apiOperations(document, 'https://h1');

it('gives every operation a summary of several words', () => {
  expect(operations.filter(({ summary }) => !summary.includes(' ')).map(({ route }) => route)).toEqual([]);
});

it('gives every JSON request an example that matches its schema', () => {
  const invalid = operations.filter(
    ({ schema, body }) => schema && !Check({ ...schema, components: document.components }, body),
  );
  expect(invalid.map(({ command }) => command)).toEqual([]);
});

it('writes an example as a curl command', () => {
  expect(operations.find(({ summary }) => summary === 'Scale an app')?.command).toBe(
    `curl -X PATCH -H @auth-header.txt 'https://h1/v1/groups/GROUP/apps/APP/deployments/CLUSTER' --json '{"replicas":1}'`,
  );
});
