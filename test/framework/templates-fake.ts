import type { TemplatesApi } from '../../agent/stacks/templates/api.ts';
import { getTemplate, listTemplates } from '../../agent/stacks/templates/find-templates.ts';

/** Serves the built-in templates. A library can be added, but has no templates. */
export function fakeTemplates(): TemplatesApi['templates'] {
  const deps = { records: { get: () => undefined, list: () => [], listReadable: () => [] } };
  const fetched = { commit: 'a'.repeat(40), templates: 1, skippedCount: 0, skipped: [], digest: 'a', packed: 'AAAA' };
  return {
    list: async () => listTemplates(deps),
    get: async (...args) => getTemplate(deps, ...args),
    fetchLibrary: async () => fetched,
  };
}
