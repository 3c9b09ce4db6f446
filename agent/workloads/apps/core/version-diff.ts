import { pointerPart } from '../../../../protocol/foundation/json-pointer.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import type { VersionChange, VersionDiff } from '../../../../protocol/schemas/workloads/version-diff.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { resolvedSpec } from '../../placement/core/resolved-spec.ts';

/**
 * Compares the resolved specs of two versions. Maps such as variables and labels are compared by key, files by path, and other
 * lists as a whole.
 */
export function diffVersions(from: Version, to: Version): VersionDiff {
  const before = leavesOf(from);
  const after = leavesOf(to);
  const paths = [...new Set([...before.keys(), ...after.keys()])].sort(compareText);
  const changes = paths.flatMap((path): VersionChange[] => {
    const left = before.get(path);
    const right = after.get(path);
    if (left !== undefined && right !== undefined && canonicalJson(left) === canonicalJson(right)) return [];
    return [{ path, ...(left === undefined ? {} : { from: left }), ...(right === undefined ? {} : { to: right }) }];
  });
  return { stack: to.stack, app: to.app, from: from.number, to: to.number, changes };
}

/** Flattens the resolved spec of a version into values by JSON pointer. */
function leavesOf(version: Version): Map<string, object | string | number | boolean> {
  const { initContainers = [], sidecars = [], ...main } = resolvedSpec(version);
  const leaves = new Map<string, object | string | number | boolean>();
  const add = ({ files = [], ...rest }: Pick<Version['spec'], 'files'>, at: string) => {
    collect(rest, at, leaves);
    for (const { path, ...file } of files) leaves.set(`${at}/files/${pointerPart(path)}`, file);
  };
  add(main, '');
  for (const { name, ...sidecar } of sidecars) add(sidecar, `/sidecars/${name}`);
  for (const [index, init] of initContainers.entries()) add(init, `/initContainers/${index}`);
  return leaves;
}

function collect(value: object, path: string, leaves: Map<string, object | string | number | boolean>): void {
  for (const [key, part] of Object.entries(value) as [string, object | string | number | boolean][]) {
    const at = `${path}/${pointerPart(key)}`;
    const isTree = typeof part === 'object' && !Array.isArray(part) && Object.keys(part).length > 0;
    if (isTree) collect(part, at, leaves);
    else leaves.set(at, part);
  }
}
