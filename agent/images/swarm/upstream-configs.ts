import { ShoalError } from '../../../protocol/errors.ts';
import { DOCKER_HUB, type UpstreamName, upstreamOf } from '../../../protocol/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Catalog } from '../../catalog/catalog.ts';
import type { SecretCipher } from '../../catalog/secret-cipher.ts';
import { upstreamRecords } from '../records.ts';
import type { UpstreamAccess } from '../upstream/upstream.ts';

/** Docker Hub's registry is not served at `docker.io`, the host in image names. */
const HUB_URL = 'https://registry-1.docker.io';

/** Looks up the URL and login of upstream registries. Passwords are decrypted only here, on the host that makes the request. */
export class UpstreamConfigs {
  readonly #catalog: Pick<Catalog, 'get'>;
  readonly #cipher: SecretCipher;

  constructor(catalog: Pick<Catalog, 'get'>, cipher: SecretCipher) {
    this.#catalog = catalog;
    this.#cipher = cipher;
  }

  /**
   * @param repository the repository name, starting with the upstream's host
   * @throws ShoalError not-found if it is not an upstream repository, not-ready if this host cannot decrypt the password
   */
  of(repository: string): { readonly access: UpstreamAccess; readonly name: UpstreamName } {
    const name = upstreamOf(repository);
    if (name === undefined) throw new ShoalError('not-found', msg('images.not-an-upstream-repository', { repository }));
    const record = this.#catalog.get(upstreamRecords.key(name.host))?.value;
    const url = record?.url ?? (name.host === DOCKER_HUB ? HUB_URL : `https://${name.host}`);
    if (record?.username === undefined || record.sealedPassword === undefined) {
      return { access: { url, login: undefined }, name };
    }
    const password = this.#cipher.decrypt(record.sealedPassword, name.host);
    return { access: { url, login: { username: record.username, password } }, name };
  }
}
