import type { HostId } from '../../../protocol/ids.ts';
import type { MeshView } from '../hosts/mesh-view.ts';

/** Returns the field of the API that names the member which drives an operation. `key` is the catalog key that decides this. */
export function stewardField(view: Pick<MeshView, 'stewardOf'>, key: string): { readonly steward?: HostId } {
  const steward = view.stewardOf(key);
  return steward === undefined ? {} : { steward };
}
