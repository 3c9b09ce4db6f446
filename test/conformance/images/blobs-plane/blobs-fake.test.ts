import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { FakeBlobStore } from '../../../../agent/images/blobs/blob-store/blob-store-fake.ts';
import { FakeBlobs } from '../../../../agent/images/blobs/blobs-fake.ts';
import { FakePieceNetwork } from '../../../../agent/images/blobs/pieces/piece-network-fake.ts';
import { FakeUpstream } from '../../../../agent/images/registry/upstream/upstream-fake.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { blobsSuite, type FixtureHost } from './blobs.suite.ts';

const QUOTA_BYTES = 64 * 1_024 ** 2;
const upstreamUrl = 'https://registry.example';

blobsSuite('fake', async () => {
  const clock = new FakeClock();
  const network = new FakePieceNetwork({ clock });
  const upstream = new FakeUpstream({ clock });
  const host = (name: string): FixtureHost => {
    const hostId = name as HostId;
    const store = new FakeBlobStore({ clock, quotaBytes: QUOTA_BYTES });
    const blobs = new FakeBlobs({ hostId, store, network, upstream });
    const source = { hostId, addresses: ['127.0.0.1'], port: blobs.piecePort };
    return { hostId, blobs, upstream, source, stop: async () => blobs.stop() };
  };
  const hosts = [host('giver'), host('taker')] as const;
  return {
    hosts,
    upstreamUrl,
    addBlob: (bytes) => upstream.addBlob(bytes),
    addManifest: (repository, tag, bytes, mediaType) =>
      upstream.addManifest(upstreamUrl, repository, tag, bytes, mediaType),
    blobRequests: () => upstream.requests.filter(({ kind }) => kind === 'blob').length,
    dispose: async () => {
      for (const { stop } of hosts) await stop();
    },
  };
});
