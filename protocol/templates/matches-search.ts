import type { TemplateSummary } from '../schemas/stacks/template.ts';

/** Checks whether a template's name, description, category or tags have every word of a search. */
export function matchesSearch({ id, description, category, tags }: TemplateSummary, search: string): boolean {
  const text = [id, description, category, ...tags].join(' ').toLowerCase();
  return search
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.includes(word));
}
