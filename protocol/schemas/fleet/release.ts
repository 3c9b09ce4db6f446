import Type from 'typebox';
import { limits } from '../../limits.ts';
import { field } from '../../resources/fields.ts';
import { resource } from '../../resources/resource.ts';
import { Bytes, HostIdSchema, OperationIdSchema, Timestamp } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';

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

const Sha256 = Type.String({ pattern: '^[0-9a-f]{64}$' });
const Archives = Type.Array(Sha256, { maxItems: 64 });

/** The second line of a minisign public key file. */
export const PublicKey = Type.String({ pattern: '^RW[Q-T][A-Za-z0-9+/]{53}$' });

export const releaseKey = resource('release-key', {
  noun: 'release key',
  purpose:
    'Pins the key that releases of Shoal must be signed with. Without it, Shoal cannot verify who built a release.',
  deletion: 'The mesh will accept any release.',
  examples: ['shoal setting set release-key --key "$(tail -n 1 minisign.pub)"'],
  fields: {
    publicKey: field(PublicKey, {
      label: 'Public key',
      flag: 'key',
      help: 'The line of a minisign public key that starts with RW. It has 56 characters.',
      isRequired: true,
      example: 'RWQ'.padEnd(56, 'X'),
    }),
  },
  columns: ['publicKey'],
});

export const ReleaseSignature = requestBody('ReleaseSignature', {
  checksums: Type.String({ maxLength: 65_536, description: 'The text of SHA256SUMS.' }),
  signature: Type.String({ maxLength: 16_384, description: 'The text of SHA256SUMS.minisig.' }),
});
export type ReleaseSignature = Type.Static<typeof ReleaseSignature>;

/** The checksums of the archives that an admin accepted for one upgrade without the pinned key's signature. */
export const unverified = Type.Optional(Archives);

export const ReleaseArchive = Type.Object(
  {
    ...ReleaseManifest.properties,
    sha256: Sha256,
    sizeBytes: Bytes,
    createdAt: Timestamp,
    /** The key with which an agent has verified the archive's checksum. */
    signedBy: Type.Optional(PublicKey),
  },
  { $id: 'ReleaseArchive' },
);
export type ReleaseArchive = Type.Static<typeof ReleaseArchive>;

const UpgradedHost = Type.Object({
  id: HostIdSchema,
  name: Type.String({ maxLength: 63 }),
  /** Why the host is left alone, if it is. A `current` one already runs the release. */
  skip: Type.Optional(Type.Enum(['offline', 'current'])),
});
export type UpgradedHost = Type.Static<typeof UpgradedHost>;

/** The input of a mesh upgrade. Members take their turns in this order. */
export const UpgradePlan = Type.Object({
  release: ReleaseId,
  members: Type.Array(UpgradedHost, { maxItems: limits.members }),
  workers: Type.Array(UpgradedHost, { maxItems: limits.members }),
  unverified,
});
export type UpgradePlan = Type.Static<typeof UpgradePlan>;

export const UpgradeRequest = Type.Object(
  {
    release: ReleaseId,
    force: Type.Optional(
      Type.Boolean({ description: 'Accept a release that lacks features of the running one. Implies allowDowngrade.' }),
    ),
    allowDowngrade: Type.Optional(Type.Boolean({ description: 'Accept a version that is older than that of a host.' })),
    allowUnverified: Type.Optional(
      Type.Boolean({ description: 'Accept a release that the pinned key has not signed.' }),
    ),
    skipOffline: Type.Optional(Type.Boolean({ description: 'Leave out the hosts that do not respond.' })),
  },
  { additionalProperties: false, $id: 'UpgradeRequest' },
);
export type UpgradeRequest = Type.Static<typeof UpgradeRequest>;

export const meshReleaseCommands = [
  command('release.add', { archive: ReleaseArchive }),
  command('mesh-upgrade.start', UpgradePlan.properties),
  command('release.verify', { archives: Archives, signedBy: PublicKey }),
  command('mesh-upgrade.control', {
    operationId: OperationIdSchema,
    action: Type.Enum(['pause', 'resume']),
  }),
] as const;
