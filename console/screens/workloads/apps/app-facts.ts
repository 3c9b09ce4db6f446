import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { AppOperation, Decision } from '../../../../protocol/schemas/foundation/operation.ts';

/** Checks whether an operation rolls out a version. */
export const isDeploy = ({ kind }: AppOperation): boolean =>
  ['deploy', 'upgrade', 'restart', 'rollback'].includes(kind);

/** Selects the auctions that still matter, oldest first: those of running operations, and those that placed an existing container. */
export function currentDecisions(operations: readonly AppOperation[], containers: readonly Container[]): Decision[] {
  const ids = new Set(containers.map(({ id }) => id));
  return operations
    .flatMap(({ state, decisions }) =>
      decisions.filter(({ placed }) => state === 'running' || placed.some(({ containerId }) => ids.has(containerId))),
    )
    .sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
}
