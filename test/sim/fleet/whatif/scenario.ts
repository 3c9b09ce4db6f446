import { expect } from 'vitest';
import type { WhatIfQuery } from '../../../../protocol/schemas/fleet/whatif.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';

export const asAdmin = {
  tenant: { teams: [], isAdmin: true, teamCount: 0 },
  mayRead: () => true,
  signal: new AbortController().signal,
};

/** Predicts one loss through the first host that runs. */
export async function lossOf(mesh: MemoryMesh, query: WhatIfQuery) {
  const { platform } = mesh.running[0] ?? expect.unreachable();
  return (await mesh.settle(platform.whatIf(query, asAdmin))).losses[0] ?? expect.unreachable();
}

export const on = (...values: string[]) => ({ constraints: [{ label: 'host', op: 'in' as const, values }] });
