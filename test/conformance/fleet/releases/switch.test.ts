import { execFile, execFileSync } from 'node:child_process';
import { createReadStream, mkdirSync, mkdtempSync, readlinkSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { verifiedArchives } from '../../../../agent/cli/verified-archives.ts';
import { openInstallation } from '../../../../agent/fleet/releases/disk-installation.ts';

const SCRIPT = join(import.meta.dirname, '../../../../bin/shoal-upgrade');
const MANIFEST = { id: '2-b', version: '2', platform: 'linux-x64', features: [] };
const ARCHIVE = 'shoal-2-linux-x64.tar.gz';
const ACTIVATE = 'cd "$SHOAL_UPGRADE_ROOT/opt/shoal"; [ -d 2-b ] || cp -R .upgrade 2-b; ln -sfn "$PWD/2-b" current';
const HEALTHY = `${ACTIVATE}; touch ../../var/lib/shoal/upgrade/healthy; [ "$INSTALL_SHOAL_TRIAL" ] || ln -sfn "$PWD/2-b" healthy`;

/** Creates a file tree with release 1-a installed, and requests a switch to a release with this installer. */
async function hostSwitchingTo(installer: string) {
  const root = mkdtempSync(join(tmpdir(), 'shoal-upgrade-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const at = (path: string) => join(root, path);
  for (const folder of ['opt/shoal/1-a', 'new']) mkdirSync(at(folder), { recursive: true });
  for (const link of ['current', 'healthy']) symlinkSync(at('opt/shoal/1-a'), at(`opt/shoal/${link}`));
  writeFileSync(at('opt/shoal/1-a/install.sh'), '');
  writeFileSync(at('new/install.sh'), installer);
  writeFileSync(at('new/release.json'), JSON.stringify(MANIFEST));
  execFileSync('tar', ['-czf', ARCHIVE, 'new'], { cwd: root });
  writeFileSync(at('SHA256SUMS'), execFileSync('sha256sum', [ARCHIVE], { cwd: root }));
  const sha256 = verifiedArchives(root).archives[0]?.sha256 ?? '';
  const installation = await openInstallation(at('var/lib/shoal/upgrade'), at('opt/shoal/1-a'));
  await installation.stage(createReadStream(at(ARCHIVE)));
  await installation.requestSwitch({ attempt: 'one', release: '2-b', sha256, hasPeers: false });
  async function run() {
    await promisify(execFile)(SCRIPT, { env: { ...process.env, SHOAL_UPGRADE_ROOT: root } });
    expect(await installation.pending()).toBeUndefined();
    return [basename(readlinkSync(at('opt/shoal/current'))), await installation.failureOf('one')];
  }
  return { at, installation, run };
}

it('keeps a release whose agent confirms its health', async () => {
  expect(await (await hostSwitchingTo(HEALTHY)).run()).toEqual(['2-b', undefined]);
});

it('rolls back when the new installer breaks half way', async () => {
  const { run } = await hostSwitchingTo(`${ACTIVATE}; echo error: broken; exit 1`);
  expect(await run()).toEqual(['1-a', 'The installer failed: broken']);
});

it('rolls back an attempt that a power loss interrupted', async () => {
  const { at, run } = await hostSwitchingTo(HEALTHY);
  writeFileSync(at('var/lib/shoal/upgrade/started'), 'one\n');
  rmSync(at('opt/shoal/current'));
  symlinkSync(at('opt/shoal/2-b'), at('opt/shoal/current'));
  expect(await run()).toEqual(['1-a', expect.stringContaining('interrupted')]);
});

it('rejects a damaged archive in the CLI, in the agent and before the switch', async () => {
  const { at, installation, run } = await hostSwitchingTo(HEALTHY);
  expect(await installation.inspect(createReadStream(at(ARCHIVE)))).toEqual(MANIFEST);
  writeFileSync(at(ARCHIVE), Buffer.alloc(1_000_000, 'x'));
  expect(() => verifiedArchives(at(ARCHIVE))).toThrow('does not match its checksum');
  expect(await installation.inspect(createReadStream(at(ARCHIVE)))).toBeUndefined();
  await installation.stage(createReadStream(at(ARCHIVE)));
  expect(await run()).toEqual(['1-a', 'The archive does not match its checksum']);
});

it('says what a release needs, if it is a URL or an archive alone', async () => {
  const { at } = await hostSwitchingTo(HEALTHY);
  expect(() => verifiedArchives(`https://example.com/${ARCHIVE}`)).toThrow('download the release first');
  rmSync(at('SHA256SUMS'));
  expect(() => verifiedArchives(at(ARCHIVE))).toThrow('needs its SHA256SUMS');
  expect(() => verifiedArchives(at('typo'))).toThrow('typo does not exist');
});
