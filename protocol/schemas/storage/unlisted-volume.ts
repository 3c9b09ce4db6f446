import Type from 'typebox';
import { Name, VolumeName } from '../foundation/common.ts';
import { DockerVolumeName } from './old-copy.ts';

export const UNLISTED_VOLUMES_MAX = 16;

/** The Docker volumes on a host whose copies have lost their records. `stack` and `volume` say what they held. */
export const UnlistedVolumes = Type.Array(
  Type.Object({ stack: Name, volume: VolumeName, dockerName: DockerVolumeName }),
  {
    maxItems: UNLISTED_VOLUMES_MAX,
  },
);
export type UnlistedVolumes = Type.Static<typeof UnlistedVolumes>;
