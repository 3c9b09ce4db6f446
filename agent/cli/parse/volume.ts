import { isVolumeName } from '../../../protocol/names.ts';
import type { NfsShare } from '../../../protocol/schemas/storage/volume.ts';
import { parseNfsShare } from '../../../protocol/volume-mounts.ts';
import { usageError } from '../cli-error.ts';
import { parseName } from './values.ts';

/** Parses `GROUP/VOLUME`. */
export function parseVolumeName(text: string): { readonly group: string; readonly volume: string } {
  const [group = '', volume = '', ...rest] = text.split('/');
  if (!isVolumeName(volume) || rest.length > 0)
    throw usageError(`invalid volume '${text}': expected GROUP/VOLUME, such as shop/data`);
  return { group: parseName(group, 'group'), volume };
}

/** Parses `SERVER:/PATH`. */
export function parseNfs(text: string): NfsShare {
  const share = parseNfsShare(text);
  if (share === undefined) throw usageError(`invalid share '${text}': expected SERVER:/PATH`);
  return share;
}
