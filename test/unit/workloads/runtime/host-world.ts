import { FakeEngine, type FakeEngineOptions } from '../../../../agent/foundation/docker/engine-fake.ts';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { FakeStore } from '../../../../agent/foundation/mesh/store-fake.ts';
import { FakeDiskMeter } from '../../../../agent/workloads/runtime/disk-guard/disk-meter-fake.ts';
import type { HostAgent } from '../../../../agent/workloads/runtime/host-agent.ts';
import { FakeMachine } from '../../../../agent/workloads/runtime/machine-fake.ts';
import { FakeMountFiles } from '../../../../agent/workloads/runtime/mount-files-fake.ts';
import type { HostEvent } from '../../../../agent/workloads/runtime/options.ts';
import { FakeProber } from '../../../../agent/workloads/runtime/prober-fake.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId, MeshId } from '../../../../protocol/ids.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import { FakeAuctioneer } from './auctioneer-fake.ts';
import { StandaloneAgent } from './standalone-agent.ts';

const hostId = '12D3KooWQYhTNQdmr3ArTeUHRYzFg94BKyTkoWBDWez9kSCVe2Xo' as HostId;
const meshId = 'mesh-one' as MeshId;
/** A local image whose reference was resolved by the mesh. */
export const RESOLVED = `team/app@sha256:${'a'.repeat(64)}`;

/** One host agent with a fake engine and a virtual clock. */
export class HostWorld extends FakeAuctioneer {
  readonly clock = new FakeClock();
  readonly store = new FakeStore();
  readonly machine = new FakeMachine();
  readonly diskMeter = new FakeDiskMeter();
  readonly prober = new FakeProber();
  readonly engine: FakeEngine;
  readonly events: HostEvent[] = [];
  readonly mountFiles = new FakeMountFiles();
  /** The file contents available from the mesh, by SHA-256. */
  readonly contents = new Map<string, Uint8Array>();
  volumeQuotaBytes: number | undefined;
  agent: HostAgent;

  constructor(options: Partial<FakeEngineOptions> = {}) {
    super();
    this.engine = new FakeEngine({
      clock: this.clock,
      images: ['app:1', RESOLVED],
      createMs: 10,
      startMs: 150,
      readFile: (path) => this.mountFiles.read(path),
      ...options,
    });
    this.agent = this.newAgent();
  }

  newAgent(mesh = meshId): HostAgent {
    return new StandaloneAgent({
      identity: { hostId, hostName: 'h1', meshId: mesh, agentVersion: '1', zone: 'z1', labels: { disk: 'ssd' } },
      engine: this.engine,
      machine: this.machine,
      teamOf: () => (this.volumeQuotaBytes === undefined ? undefined : 'red'),
      volumeQuotaBytesOf: () => this.volumeQuotaBytes,
      diskMeter: this.diskMeter,
      prober: this.prober,
      store: this.store,
      clock: this.clock,
      log: silentLog,
      onEvent: (event) => this.events.push(event),
      mountFiles: this.mountFiles,
      contentOf: async ({ sha256 }) => {
        const content = this.contents.get(sha256);
        if (content === undefined) throw new ShoalError('not-found', verbatim('no reachable member has its content'));
        return content;
      },
    });
  }

  async started(): Promise<this> {
    const starting = this.agent.start();
    await this.clock.advance(1_000);
    await starting;
    return this;
  }

  /** Stops the agent and starts another one in its place, as an upgrade does. */
  async replaceAgent(): Promise<void> {
    this.agent.stop();
    this.agent = this.newAgent();
    await this.agent.start();
  }

  kinds(): string[] {
    return this.events.map((event) => event.kind);
  }

  list() {
    return this.engine.list(new AbortController().signal);
  }
}
