import { pointerPart } from './json-pointer.ts';

interface Visit {
  readonly value: unknown;
  readonly key: string;
  readonly parent?: Visit;
}

function pointerOf(visit: Visit): string {
  const keys: string[] = [];
  for (let at = visit; at.parent !== undefined; at = at.parent) keys.push(`/${pointerPart(at.key.toWellFormed())}`);
  return keys.reverse().join('');
}

/**
 * Returns the JSON pointer of a string or key in parsed JSON that has a lone surrogate, or undefined if there is none. Such text has
 * no UTF-8 form, so programs outside JavaScript refuse or alter it. The search is not recursive, so any depth is safe.
 */
export function findIllFormed(root: unknown): string | undefined {
  const pending: Visit[] = [{ value: root, key: '' }];
  for (let visit = pending.pop(); visit !== undefined; visit = pending.pop()) {
    const { value, key } = visit;
    if (!key.isWellFormed() || (typeof value === 'string' && !value.isWellFormed())) return pointerOf(visit);
    if (typeof value !== 'object' || value === null) continue;
    for (const [key, child] of Object.entries(value)) pending.push({ value: child, key, parent: visit });
  }
  return undefined;
}
