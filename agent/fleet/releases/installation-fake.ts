import type { ReleaseManifest } from '../../../protocol/schemas/fleet/release.ts';
import type { Chunks, Installation, SwitchRequest } from './installation.ts';

/** An installation whose archives are the JSON of their manifests. The test plays the part of the upgrade service. */
export class FakeInstallation implements Installation {
  release: ReleaseManifest | undefined;
  staged: ReleaseManifest | undefined;
  request: SwitchRequest | undefined;
  isConfirmed = false;
  readonly failures = new Map<string, string>();

  archive = async () => undefined;
  pending = async () => this.request;
  failureOf = async (attempt: string) => this.failures.get(attempt);

  async *openArchive(): Chunks {
    yield Buffer.from(JSON.stringify(this.release));
  }

  async inspect(archive: Chunks): Promise<ReleaseManifest> {
    return JSON.parse(Buffer.concat(await Array.fromAsync(archive)).toString());
  }

  async stage(archive: Chunks): Promise<void> {
    this.staged = await this.inspect(archive);
  }

  async requestSwitch(request: SwitchRequest): Promise<void> {
    this.request = request;
    this.isConfirmed = false;
  }

  async confirm(): Promise<void> {
    this.isConfirmed = true;
  }
}
