import type { VolumeSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { Cells } from '../../../format/row-formats.ts';

const flags = ['readOnly', 'multiWriter', 'noBackup'] as const;

export const cellsOfVolume = (volume: VolumeSpec): Cells => ({
  name: volume.name,
  target: volume.target,
  sharing: volume.sharing ?? '',
  ...Object.fromEntries(flags.map((flag) => [flag, volume[flag] ? 'on' : ''])),
});

/** Applies the cells of a row to a mount. Properties without a cell are preserved: without its subpath, it would get the whole volume. */
export function volumeOfCells(cells: Cells, before: VolumeSpec | undefined): VolumeSpec {
  const { name = '', target = '', sharing } = cells;
  const volume: VolumeSpec = { ...before, name: name.trim(), target };
  if (sharing === 'shared' || sharing === 'per-replica') volume.sharing = sharing;
  else delete volume.sharing;
  for (const flag of flags) {
    if (cells[flag]) volume[flag] = true;
    else if (volume[flag]) delete volume[flag];
  }
  return volume;
}
