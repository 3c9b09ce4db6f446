import Type from 'typebox';
import { limits } from '../limits.ts';
import { Bytes, HostIdSchema, OperationIdSchema, Timestamp } from './common.ts';
import { command } from './request.ts';

export const releaseLimits = { archives: 8, archiveBytes: 256 * 1024 ** 2, restartMs: 10 * 60_000 } as const;

/** It is used as a directory name. */
export const ReleaseId = Type.String({ pattern: '^[0-9][0-9A-Za-z.+_-]{0,95}$' });

/** The file release.json in an archive. */
export const ReleaseManifest = Type.Object({
  id: ReleaseId,
  version: ReleaseId,
  platform: Type.String({ pattern: '^linux-[a-z0-9]{1,16}$' }),
  features: Type.Array(Type.String({ maxLength: 64 }), { maxItems: 256 }),
});
export type ReleaseManifest = Type.Static<typeof ReleaseManifest>;

export const ReleaseArchive = Type.Object(
  {
    ...ReleaseManifest.properties,
    sha256: Type.String({ pattern: '^[0-9a-f]{64}$' }),
    sizeBytes: Bytes,
    createdAt: Timestamp,
  },
  { $id: 'ReleaseArchive' },
);
export type ReleaseArchive = Type.Static<typeof ReleaseArchive>;

export const UpgradeStep = Type.Object({
  hostId: HostIdSchema,
  hostName: Type.String({ maxLength: 63 }),
  step: Type.Union([
    Type.Literal('waiting'),
    Type.Literal('downloading'),
    Type.Literal('restarting'),
    Type.Literal('done'),
    Type.Literal('failed'),
    Type.Literal('skipped'),
  ]),
});
export type UpgradeStep = Type.Static<typeof UpgradeStep>;

export const UpgradeRequest = Type.Object(
  {
    release: ReleaseId,
    force: Type.Optional(Type.Boolean({ description: 'Accept a release that lacks features of the running one.' })),
    skipOffline: Type.Optional(Type.Boolean({ description: 'Leave out the hosts that do not respond.' })),
  },
  { additionalProperties: false, $id: 'UpgradeRequest' },
);
export type UpgradeRequest = Type.Static<typeof UpgradeRequest>;

export const releaseCommands = [
  command('release.add', { archive: ReleaseArchive }),
  command('mesh-upgrade.start', { release: ReleaseId, steps: Type.Array(UpgradeStep, { maxItems: limits.members }) }),
  command('mesh-upgrade.control', {
    operationId: OperationIdSchema,
    action: Type.Union([Type.Literal('pause'), Type.Literal('resume'), Type.Literal('cancel')]),
  }),
] as const;
