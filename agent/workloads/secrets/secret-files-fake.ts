import type { ContainerId } from '../../../protocol/ids.ts';
import { containerOfFile, type SecretFile, type SecretFiles, secretFileName } from './secret-files.ts';

const FOLDER = '/run/shoal-secrets/';

/** Keeps the files in a map. Clear it to simulate a reboot. */
export class FakeSecretFiles implements SecretFiles {
  /** File contents by path. */
  readonly files = new Map<string, string>();

  async put(file: SecretFile, content: Uint8Array): Promise<string> {
    const path = FOLDER + secretFileName(file);
    this.files.set(path, new TextDecoder().decode(content));
    return path;
  }

  async retain(isWanted: (containerId: ContainerId) => boolean): Promise<void> {
    for (const path of this.files.keys()) {
      const containerId = containerOfFile(path.slice(FOLDER.length));
      if (containerId !== undefined && !isWanted(containerId)) this.files.delete(path);
    }
  }
}
