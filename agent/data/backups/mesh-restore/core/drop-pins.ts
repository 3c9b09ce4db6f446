import type { Constraint } from '../../../../../protocol/schemas/foundation/common.ts';
import type { VersionSpec } from '../../../../../protocol/schemas/workloads/version.ts';
import { fromAllContainers } from '../../../../../protocol/workloads/extra-containers.ts';
import { isSystemPath } from '../../../../../protocol/workloads/system-paths.ts';

const LABEL_LENGTH_MAX = 128;

const isPin = ({ label, op }: Constraint): boolean => label === 'host' && (op === '==' || op === 'in');

/** Removes the constraints that allow only certain hosts of the old mesh. */
export const withoutPins = (constraints: readonly Constraint[]): Constraint[] =>
  constraints.filter((constraint) => !isPin(constraint));

const bindsOf = (spec: VersionSpec) =>
  fromAllContainers(spec, ({ binds }) => binds)
    .map((bind) => bind.split(':'))
    .map(([path = '', , options = '']) => ({ path, isReadOnly: options.split(',').includes('ro') }))
    .filter(({ path }) => path.startsWith('/') && !isSystemPath(path));

/** Lists the host paths of a spec that may hold data. */
export const dataPathsOf = (spec: VersionSpec): string[] => [...new Set(bindsOf(spec).map(({ path }) => path))];

/** Names the label with which a user marks the host that has an app's host paths again. */
export const pathsLabelOf = (stack: string, app: string): string =>
  `restored.${stack}.${app}`.slice(0, LABEL_LENGTH_MAX).replace(/[^a-zA-Z0-9]+$/, '');

/**
 * Returns the constraints of a version in a restored mesh. Docker creates a missing host path as an empty directory, so an app with
 * data there waits for a label. Its pin would not be enough, because the new host may have the name of the old one.
 */
export function restoredConstraints(stack: string, app: string, spec: VersionSpec, isGlobal: boolean): Constraint[] {
  const { constraints = [] } = spec;
  const label = pathsLabelOf(stack, app);
  const isTied = constraints.some((constraint) => isPin(constraint) || constraint.label === label);
  const hasData = bindsOf(spec).some(({ isReadOnly }) => isTied || (!isReadOnly && !isGlobal));
  const others = withoutPins(constraints).filter((constraint) => constraint.label !== label);
  return hasData ? [...others, { label, op: '==', values: ['true'] }] : others;
}
