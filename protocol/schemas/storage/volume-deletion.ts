import Type from 'typebox';
import { limits } from '../../limits.ts';
import { StoredDatabase } from '../data/database.ts';
import { ActiveCopy, VolumeRecord } from './volume.ts';

/** A deleted volume and its current copy, as they were before the deletion. */
export const VolumeDeletion = Type.Object({
  volume: VolumeRecord,
  copy: Type.Optional(ActiveCopy),
  /** The database whose data this was. Its record is deleted next, and is restored together with the volume. */
  database: Type.Optional(StoredDatabase),
  /** The uids of the apps that began to use the name after they saw the deletion, and therefore expect a new volume. */
  seenBy: Type.Array(Type.String({ maxLength: 64 }), { maxItems: limits.appsPerStack }),
});
export type VolumeDeletion = Type.Static<typeof VolumeDeletion>;
