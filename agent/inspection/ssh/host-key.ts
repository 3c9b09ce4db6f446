import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { SshHostKey, SshHostKeyRecord } from '../../../protocol/schemas/inspection/ssh.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { deadlineAfter } from '../../foundation/lib/deadline-after.ts';
import { readPublicKey } from './public-key.ts';
import { hostKeyRecord } from './records.ts';

const PURPOSE = 'SSH host key';

export type HostKeyDeps = Pick<CatalogServices, 'catalog' | 'cipher' | 'commands'> & { readonly hostId: HostId };

/** The mesh's SSH host key, which is created on first use. */
export class HostKey {
  readonly #deps: HostKeyDeps;
  #creating: Promise<void> | undefined;

  constructor(deps: HostKeyDeps) {
    this.#deps = deps;
  }

  async describe(): Promise<SshHostKey> {
    const { publicKey, fingerprint } = await this.#ensure();
    return { publicKey, fingerprint };
  }

  async privateKey(): Promise<string> {
    return this.#deps.cipher.decrypt((await this.#ensure()).encryptedKey, PURPOSE);
  }

  /** Generates a key without storing it. */
  async generate(): Promise<SshHostKeyRecord> {
    const { default: ssh2 } = await import('ssh2');
    const pair = ssh2.utils.generateKeyPairSync('ed25519');
    const { fingerprint } = await readPublicKey(pair.public);
    return { publicKey: pair.public, fingerprint, encryptedKey: this.#deps.cipher.encrypt(pair.private, PURPOSE) };
  }

  async #ensure(): Promise<SshHostKeyRecord> {
    const read = () => this.#deps.catalog.get(hostKeyRecord.key())?.value;
    if (read() === undefined) {
      this.#creating ??= this.#create().finally(() => {
        this.#creating = undefined;
      });
      await this.#creating;
    }
    const key = read();
    if (key === undefined) throw new ShoalError('not-ready', msg('ssh.host-key-not-ready'));
    return key;
  }

  async #create(): Promise<void> {
    const { commands, hostId } = this.#deps;
    await commands.run(
      { kind: 'ssh-host-key.set', key: await this.generate(), isRotation: false },
      { actor: { id: hostId, role: 'admin' }, signal: deadlineAfter(limits.apiCommandMs) },
    );
  }
}
