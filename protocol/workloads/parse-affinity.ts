import type { Affinity } from '../schemas/workloads/version.ts';

/** Parses an affinity rule: `with=db`, `apart=shop/batch` or `near=db`. A trailing `!` makes one of the first two required. */
export function parseAffinity(text: string): Affinity | undefined {
  const [, rule, app, must] = /^(\w+)=([\w./-]+)(!?)$/.exec(text) ?? [];
  if (app === undefined) return undefined;
  if (rule === 'with' || rule === 'apart') return { app, rule, ...(must === '!' ? { required: true } : {}) };
  return rule === 'near' && must === '' ? { app, rule } : undefined;
}
