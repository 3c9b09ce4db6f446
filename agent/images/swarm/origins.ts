import { ShoalError } from '../../../protocol/errors.ts';
import { DOCKER_HUB, type UpstreamName, upstreamOf } from '../../../protocol/image-reference.ts';
import type { Catalog } from '../../catalog/catalog.ts';
import type { SecretCipher } from '../../catalog/secret-cipher.ts';
import { upstreamRecords } from '../records.ts';
import type { UpstreamAccess } from '../upstream/upstream.ts';

/** Docker Hub's registry is not at the name that images carry. */
const HUB_URL = 'https://registry-1.docker.io';

/** Where other registries are and who the mesh is there. A password is opened here, by the host that fetches, and nowhere else. */
export class Origins {
  readonly #catalog: Pick<Catalog, 'get'>;
  readonly #cipher: SecretCipher;

  constructor(catalog: Pick<Catalog, 'get'>, cipher: SecretCipher) {
    this.#catalog = catalog;
    this.#cipher = cipher;
  }

  /**
   * @param repository with the upstream's host in front
   * @throws ShoalError not-found when it names no upstream, not-ready when this host can't open the login
   */
  of(repository: string): { readonly access: UpstreamAccess; readonly name: UpstreamName } {
    const name = upstreamOf(repository);
    if (name === undefined) throw new ShoalError('not-found', `${repository} belongs to no other registry.`);
    const record = this.#catalog.get(upstreamRecords.key(name.host))?.value;
    const url = record?.url ?? (name.host === DOCKER_HUB ? HUB_URL : `https://${name.host}`);
    if (record?.username === undefined || record.sealedPassword === undefined) {
      return { access: { url, login: undefined }, name };
    }
    const password = this.#cipher.decrypt(record.sealedPassword, name.host);
    return { access: { url, login: { username: record.username, password } }, name };
  }
}
