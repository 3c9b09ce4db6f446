import { createReadStream } from 'node:fs';
import type { ReleaseArchive } from '../../../../protocol/schemas/fleet/release.ts';
import { usageError } from '../../cli-error.ts';
import { type CommandModule, positionals } from '../../command-module.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { signatureToSend } from '../../release-signature.ts';
import type { Session } from '../../session.ts';
import { verifiedArchives } from '../../verified-archives.ts';
import { formatBytes, printable } from '../../view/format.ts';

const RELEASE = 'A release directory, or one agent archive with SHA256SUMS next to it';
const UNVERIFIED = 'Accept a release that is unsigned, or signed with another key than the pinned one';

interface UploadFlags {
  readonly allowUnverified?: boolean;
}

interface UpgradeFlags extends DetachFlag, UploadFlags {
  readonly allowDowngrade?: boolean;
  readonly force?: boolean;
  readonly skipOffline?: boolean;
}

export const meshCommands: CommandModule = {
  add(program, handle) {
    const mesh = program.command('mesh').description('Upgrade Shoal on all hosts, and manage mesh-wide settings');
    const upgrade = mesh
      .command('upgrade')
      .description('Upgrade one host at a time; containers keep running')
      .argument('<release>', RELEASE)
      .option('--force', 'Accept a release that lacks features of the running one; implies --allow-downgrade')
      .option('--allow-downgrade', 'Accept an older version')
      .option('--allow-unverified', UNVERIFIED)
      .option('--skip-offline', 'Leave out the hosts that do not respond')
      .addHelpText('after', '\nTo follow or control an upgrade: shoal op show|watch|pause|resume|cancel mesh-upgrade');
    handle(withDetachFlag(upgrade), upgradeMesh);
    const release = mesh.command('release').description('Manage the archives from which hosts install and upgrade');
    handle(
      release
        .command('add')
        .description('Upload a release without upgrading')
        .argument('<release>', RELEASE)
        .option('--allow-unverified', UNVERIFIED),
      async (session, flags: UploadFlags, args) =>
        session.done('release uploaded', await upload(session, positionals(args)[0], flags)),
    );
    handle(release.command('ls').description('List uploaded archives'), listReleases);
  },
};

async function upload(session: Session, source: string, flags: UploadFlags): Promise<ReleaseArchive[]> {
  const local = verifiedArchives(source);
  const body = await signatureToSend(session, local, flags.allowUnverified === true);
  const api = await session.api();
  const archives: ReleaseArchive[] = [];
  for (const { path, sha256 } of local.archives) {
    session.info(printable(`uploading ${path}`));
    archives.push(await api.upload('addRelease', () => createReadStream(path), { query: { sha256 } }));
  }
  if (body === undefined) return archives;
  const signedBy = (await api.call('verifyRelease', { body })).publicKey;
  session.info(printable(`verified the signature of the key ${signedBy}`));
  return archives.map((archive) => ({ ...archive, signedBy }));
}

async function upgradeMesh(session: Session, flags: UpgradeFlags, args: readonly string[]): Promise<void> {
  const [source] = positionals(args);
  const [release, other] = new Set((await upload(session, source, flags)).map(({ id }) => id));
  if (release === undefined || other !== undefined) throw usageError(`${source} must contain exactly one release`);
  const { force, skipOffline, allowDowngrade, allowUnverified } = flags;
  const body = { release, force, skipOffline, allowDowngrade, allowUnverified };
  await followOperation(session, flags, await (await session.api()).send('upgradeMesh', { body }), 'mesh upgraded');
}

async function listReleases(session: Session): Promise<void> {
  session.table(
    [
      { title: 'RELEASE', cell: ({ id }) => id },
      { title: 'PLATFORM', cell: ({ platform }) => platform },
      { title: 'SIZE', cell: ({ sizeBytes }) => formatBytes(sizeBytes), isNumber: true },
      { title: 'SHA256', cell: ({ sha256 }) => sha256 },
      { title: 'SIGNED BY', cell: ({ signedBy }) => signedBy ?? '-' },
    ],
    await (await session.api()).list('listReleases'),
    ({ sha256 }) => sha256,
    'no uploaded releases; to add one: shoal mesh release add RELEASE',
  );
}
