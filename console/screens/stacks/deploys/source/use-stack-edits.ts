import type { StackExport } from '../../../../../protocol/schemas/stacks/stack-source.ts';
import { PendingChanges } from '../../../../store/pending-changes.ts';
import { useItem } from '../../../../store/resource.ts';
import { countOf, noEditsOf, type StackEdits } from './stack-edits.ts';

export const stackChanges = new PendingChanges<StackEdits>();

export const pageOf = (stack: string): string => `stacks/${stack}`;

export const useSource = (stack: string) => useItem('getStackSource', { params: { stack }, topics: ['apps'] });

/** Returns the pending edits of a stack, which all of its tabs share. */
export function useStackEdits(stack: string, source: StackExport) {
  const pending = stackChanges.find(pageOf(stack));
  const edits = pending?.count ? pending.edits : { ...(pending?.edits ?? noEditsOf(source)), base: source };
  return {
    edits,
    setEdits: (next: StackEdits) => stackChanges.set(pageOf(stack), { edits: next, count: countOf(next) }),
  };
}
