import { DROP_SLOT_SH, PROBE_BASE_SH, READ_LOG_SH, REPLAY_AS_OWNER_SH, REPLAY_SH } from './programs/generated.ts';

/** The replication slot that makes a server keep its log until it is archived. */
const WAL_SLOT = 'shoal_archive';

/** Limits the log that a slot can hold back, and then runs the queries on its input. They get the psql variable `slot`. */
export const readLogCommand = ['sh', '-ec', READ_LOG_SH, 'sh', WAL_SLOT];

/** Says whether a server can be backed up online. Its further argument is the path of the volume. */
export const probeBaseCommand = ['sh', '-ec', PROBE_BASE_SH, 'sh', WAL_SLOT];

/** Drops the slot. With the further argument `standby`, it leaves that of a primary. */
export const dropSlotCommand = ['sh', '-ec', DROP_SLOT_SH, 'sh', WAL_SLOT];

/** Replays the log on its input on the copy of a data directory. Its further argument is the path of the volume. */
export const replayCommand = ['bash', '-ec', REPLAY_AS_OWNER_SH, REPLAY_SH, WAL_SLOT];
