import { isOlderVersion } from '../../../../protocol/fleet/is-older-version.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type {
  ReleaseArchive,
  ReleaseManifest,
  UpgradedHost,
  UpgradePlan,
  UpgradeRequest,
} from '../../../../protocol/schemas/fleet/release.ts';
import { type Refused, refuse } from '../../../foundation/catalog/core/verdict.ts';
import { isTrusted } from './trust.ts';

interface Candidate {
  readonly hostId: HostId;
  readonly hostName: string;
  readonly isOnline: boolean;
  /** Undefined if the host is offline or was not set up by the installer. */
  readonly installed: ReleaseManifest | undefined;
}

interface MeshState {
  readonly pinnedKey: string | undefined;
  /** The features that the mesh has used. An agent that lacks one cannot run in it. */
  readonly activeFeatures: readonly string[];
}

const NAMES_MAX = 10;
const namesOf = (hosts: readonly Candidate[]) => ({
  hosts:
    hosts
      .slice(0, NAMES_MAX)
      .map(({ hostName }) => hostName)
      .join(', ') + (hosts.length > NAMES_MAX ? ', ...' : ''),
});

/** Returns the members' part of an upgrade, or the reason why it cannot succeed on every host. */
export function planUpgrade(
  { release, force, skipOffline, allowDowngrade, allowUnverified }: UpgradeRequest,
  uploaded: readonly ReleaseArchive[],
  hosts: readonly Candidate[],
  { pinnedKey, activeFeatures }: MeshState,
): Omit<UpgradePlan, 'workers'> | Refused {
  const archives = uploaded.filter(({ id }) => id === release);
  if (archives.length === 0) return refuse('not-found', msg('releases.not-found', { release }));
  const offline = hosts.filter(({ isOnline }) => !isOnline);
  if (offline.length > 0 && skipOffline !== true) return refuse('conflict', msg('releases.offline', namesOf(offline)));
  const manual = hosts.filter(({ isOnline, installed }) => isOnline && installed === undefined);
  if (manual.length > 0) return refuse('conflict', msg('releases.not-installed', namesOf(manual)));
  const unverified = new Set<string>();
  for (const { hostName: host, installed } of hosts) {
    if (installed === undefined || installed.id === release) continue;
    const { platform } = installed;
    const archive = archives.find((each) => each.platform === platform);
    if (archive === undefined) return refuse('conflict', msg('releases.no-platform', { platform, host }));
    if (!isTrusted(archive, pinnedKey)) {
      if (allowUnverified !== true) return refuse('conflict', msg('releases.unverified', { release, platform }));
      unverified.add(archive.sha256);
    }
    const { version } = archive;
    if (isOlderVersion(version, installed.version) && allowDowngrade !== true && force !== true)
      return refuse('conflict', msg('releases.downgrade', { version, installed: installed.version, host }));
    const needed = allowDowngrade === true ? activeFeatures : installed.features;
    const features = needed.filter((feature) => !archive.features.includes(feature)).join(', ');
    if (features !== '' && force !== true)
      return refuse('conflict', msg('releases.lacks-features', { features, host }));
  }
  const members = hosts.map(({ hostId: id, hostName: name, installed }): UpgradedHost => {
    if (installed === undefined) return { id, name, skip: 'offline' };
    return installed.id === release ? { id, name, skip: 'current' } : { id, name };
  });
  return { release, members, ...(unverified.size > 0 && { unverified: [...unverified] }) };
}
