import { createReadStream } from 'node:fs';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { ReleaseArchive } from '../../../../protocol/schemas/fleet/release.ts';
import type { SequentialOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import { CliError, usageError } from '../../cli-error.ts';
import { type CommandModule, positionals } from '../../command-module.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { readReleaseKey, signatureToSend } from '../../release-signature.ts';
import type { Session } from '../../session.ts';
import { verifiedArchives } from '../../verified-archives.ts';
import { formatBytes, printable } from '../../view/format.ts';
import { operationFrame } from '../../view/operation-frame.ts';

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
      .option('--skip-offline', 'Leave out the hosts that do not respond');
    handle(withDetachFlag(upgrade), upgradeMesh);
    handle(mesh.command('status').description('Show the progress of the latest upgrade'), showStatus);
    handle(
      mesh.command('pause').description('Pause the upgrade; a host that is restarting finishes first'),
      (session) => stop(session, 'pauseMeshUpgrade', 'upgrade paused'),
    );
    handle(
      withDetachFlag(mesh.command('resume').description('Resume the upgrade, and try a failed host again')),
      resume,
    );
    handle(mesh.command('cancel').description('Cancel the upgrade; upgraded hosts keep the new release'), (session) =>
      stop(session, 'cancelOperation', 'the upgrade is being cancelled'),
    );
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
    const key = release.command('key').description('Manage the key that releases must be signed with');
    handle(key.command('show').description('Print the pinned key'), showKey);
    handle(
      key
        .command('set')
        .description('Pin a key, or replace the pinned one')
        .argument('<key>', 'A minisign public key, or its file'),
      (session, _flags, args) => setKey(session, readReleaseKey(positionals(args)[0])),
    );
    handle(key.command('rm').description('Remove the pinned key, and accept any release'), (session) =>
      setKey(session, null),
    );
  },
};

async function showKey(session: Session): Promise<void> {
  const key = await (await session.api()).call('getReleaseKey');
  if (session.options.json === true) session.json(key);
  else if (key.publicKey === null) session.info('no key is pinned; to pin one: shoal mesh release key set KEY');
  else session.print(printable(key.publicKey));
}

async function setKey(session: Session, publicKey: string | null): Promise<void> {
  const key = await (await session.api()).call('setReleaseKey', { body: { publicKey } });
  session.done(publicKey === null ? 'release key removed' : `release key ${publicKey} pinned`, key);
}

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
  const signedBy = (await api.call('verifyRelease', { body })).publicKey ?? '';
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

async function latestUpgrade(session: Session): Promise<SequentialOperation> {
  const [latest] = await (await session.api()).list('listOperations', { query: { kind: 'mesh-upgrade' } });
  if (latest?.kind === 'mesh-upgrade') return latest;
  throw new CliError(exitCodes.notFound, 'there is no recent upgrade', { next: 'shoal mesh upgrade RELEASE' });
}

async function showStatus(session: Session): Promise<void> {
  const upgrade = await latestUpgrade(session);
  if (session.options.json === true) return session.json(upgrade);
  const frame = { nowMs: Date.now(), height: Number.POSITIVE_INFINITY, paint: session.paint, isUnicode: false };
  session.lines([
    ...operationFrame(upgrade, frame),
    upgrade.paused === undefined ? `state: ${upgrade.state}` : printable(upgrade.paused.detail),
  ]);
}

async function stop(session: Session, call: 'pauseMeshUpgrade' | 'cancelOperation', done: string): Promise<void> {
  const params = { operation: (await latestUpgrade(session)).id };
  session.done(done, await (await session.api()).call(call, { params }));
  session.suggest('shoal mesh status');
}

async function resume(session: Session, flags: DetachFlag): Promise<void> {
  const params = { operation: (await latestUpgrade(session)).id };
  await followOperation(
    session,
    flags,
    await (await session.api()).send('resumeMeshUpgrade', { params }),
    'upgrade resumed',
  );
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
