import { isVolumeName } from '../../../protocol/foundation/names.ts';
import type { NfsShare } from '../../../protocol/schemas/storage/volume.ts';
import { parseNfsShare } from '../../../protocol/storage/volume-mounts.ts';
import { usageError } from '../cli-error.ts';
import { parseName } from './values.ts';

/** Parses `STACK/VOLUME`. */
export function parseVolumeName(text: string): { readonly stack: string; readonly volume: string } {
  const [stack = '', volume = '', ...rest] = text.split('/');
  if (!isVolumeName(volume) || rest.length > 0)
    throw usageError(`invalid volume '${text}': expected STACK/VOLUME, such as shop/data`);
  return { stack: parseName(stack, 'stack'), volume };
}

/** Parses `SERVER:/PATH`. */
export function parseNfs(text: string): NfsShare {
  const share = parseNfsShare(text);
  if (share === undefined) throw usageError(`invalid share '${text}': expected SERVER:/PATH`);
  return share;
}
