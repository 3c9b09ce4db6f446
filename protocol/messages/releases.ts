/** English templates for the messages about releases and mesh upgrades. */
export const releases = {
  'releases.not-found': 'The release {release} was not found. Upload it with: shoal mesh release add',
  'releases.wrong-checksum': 'The archive does not match its checksum. Download or build the release again.',
  'releases.invalid-archive': 'The file is not an agent archive: it has no valid release.json.',
  'releases.too-large': 'The archive is larger than {maxBytes} bytes.',
  'releases.offline':
    'These hosts do not respond: {hosts}. Start them, or use shoal mesh upgrade --skip-offline and upgrade again when they return.',
  'releases.not-installed':
    'These hosts were not set up by install.sh, so they cannot upgrade themselves: {hosts}. Run install.sh on them.',
  'releases.no-platform':
    'The release has no archive for {platform}, which {host} needs. Add that archive to the release.',
  'releases.lacks-features':
    'The release lacks features that {host} has: {features}. Apps that use them would no longer be managed. To continue anyway, use shoal mesh upgrade --force.',
  'releases.in-progress':
    'An upgrade to {release} has not ended. Wait for it, or use shoal op resume mesh-upgrade or shoal op cancel mesh-upgrade.',
  'releases.not-running': 'The operation {id} is not a running mesh upgrade.',
  'releases.paused-by': 'The upgrade was paused by {actor}.',
  'releases.host-failed': 'The upgrade is paused, because {host} failed: {reason}',
  'releases.rolled-back': '{detail}. The host runs its old release. See /var/lib/shoal/upgrade/log on it.',
  'releases.timed-out': 'it did not finish in time. Check its services shoal.service and shoal-upgrade.service.',
  'releases.unreachable': 'it does not respond. Start it, or remove it from the mesh.',
  'releases.worker-behind': 'The worker {host} still runs its old release: {reason}',
  'releases.worker-late':
    'it did not finish within {minutes} minutes. It continues by itself; check it with shoal host ls.',
  'releases.cancelled': 'Hosts that were already upgraded keep the new release.',
  'releases.unverified':
    'The archive of {release} for {platform} is not signed with the pinned key. Upload the release with its SHA256SUMS.minisig, or confirm with shoal mesh upgrade --allow-unverified.',
  'releases.other-signer':
    'The release is signed with another key than the pinned one. If its publisher has a new key, pin it with shoal setting set release-key.',
  'releases.invalid-signature':
    'SHA256SUMS does not match its signature, so the release was damaged or tampered with. Download it again.',
  'releases.nothing-signed': 'SHA256SUMS lists no uploaded archive. Upload the archives first.',
  'releases.no-key':
    'This mesh has no pinned release key, so it cannot verify who built a release. Pin one with shoal setting set release-key.',
  'releases.downgrade':
    'Version {version} is older than {installed}, which {host} runs, and may lack security fixes. To confirm, use shoal mesh upgrade --allow-downgrade.',
  'releases.event-verified': 'Release verified with the key {key}',
  'releases.event-started-unverified': 'Mesh upgrade to {release} started without a signature of the pinned key',
  'releases.event-added': 'Release {release} uploaded for {platform}',
  'releases.event-started': 'Mesh upgrade to {release} started',
  'releases.event-pause': 'Mesh upgrade paused',
  'releases.event-resume': 'Mesh upgrade resumed',
  'releases.skip-offline': 'it is offline',
  'releases.skip-current': 'it already has the release',
  'releases.skip-removed': 'it was removed',
  'releases.skip-behind': 'not upgraded; see shoal event ls',
} as const;
