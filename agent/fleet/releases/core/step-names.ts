import type { HostId } from '../../../../protocol/ids.ts';

/** The characters that the names of all hosts of an operation may have together. */
const NAMES_LENGTH = 20_000;
const SUFFIX_LENGTH = 8;

/**
 * Returns a function that names the steps of a host. That is the host's name, unless another one has it too, or it is so long that
 * a record with a step for each host could exceed its limit. Such a name is cut, and gets the end of the host's id.
 */
export function stepNamer(allNames: readonly string[]): (id: HostId, name: string) => string {
  const lengthMax = Math.min(63, Math.floor(NAMES_LENGTH / allNames.length));
  return (id, name) =>
    name.length <= lengthMax && allNames.indexOf(name) === allNames.lastIndexOf(name)
      ? name
      : `${name.slice(0, lengthMax - SUFFIX_LENGTH - 1)}-${id.slice(-SUFFIX_LENGTH)}`;
}
