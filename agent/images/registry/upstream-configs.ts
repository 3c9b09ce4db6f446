import { ShoalError } from '../../../protocol/errors.ts';
import { DOCKER_HUB, type UpstreamName, upstreamOf } from '../../../protocol/images/image-reference.ts';
import { HUB_URL } from '../../../protocol/images/replication-target.ts';
import { parseCachedName } from '../../../protocol/images/upstream-cache.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { UpstreamRecord } from '../../../protocol/schemas/images/upstream.ts';
import { upstreams } from '../../../protocol/schemas/images/upstream.ts';
import { allowListOf } from '../../foundation/access/core/allow-lists.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { SecretCipher } from '../../foundation/catalog/secret-cipher.ts';
import { findRecord } from '../../foundation/resources/core/items.ts';
import { decryptSecrets } from '../../foundation/resources/secrets.ts';
import type { UpstreamAccess } from '../blobs/blobs.ts';

/** Looks up the URL and login of upstream registries. Passwords are decrypted only here, on the host that makes the request. */
export class UpstreamConfigs {
  readonly #records: CatalogView;
  readonly #cipher: SecretCipher;

  constructor(records: CatalogView, cipher: SecretCipher) {
    this.#records = records;
    this.#cipher = cipher;
  }

  /**
   * @param repository the repository name, starting with the upstream's host or with the prefix of a cache
   * @throws ShoalError not-found if it is not an upstream repository, not-ready if this host cannot decrypt the password
   */
  of(repository: string): { readonly access: UpstreamAccess; readonly name: UpstreamName } {
    const cached = parseCachedName(repository);
    const name = upstreamOf(cached?.source ?? repository);
    if (name === undefined) throw new ShoalError('not-found', msg('images.not-an-upstream-repository', { repository }));
    const team = cached?.team;
    const ofMesh = findRecord(this.#records, upstreams, { name: name.host });
    const ofTeam = team === undefined ? undefined : findRecord(this.#records, upstreams, { name: name.host, team });
    const isHub = name.host === DOCKER_HUB;
    const meshUrl = ofMesh?.url ?? (isHub ? HUB_URL : `https://${name.host}`);
    if (cached === undefined) return { access: { url: meshUrl, login: this.#loginOf(ofMesh) }, name };
    const url = ofTeam?.url ?? meshUrl;
    const shared = team !== undefined && ofMesh?.isShared ? ofMesh : undefined;
    const isUntrusted = url !== meshUrl || (ofMesh === undefined && !isHub);
    const allowList = allowListOf(this.#records, 'team', team);
    return { access: { url, login: this.#loginOf(ofTeam ?? shared), isUntrusted, allowList }, name };
  }

  #loginOf(record: UpstreamRecord | undefined): UpstreamAccess['login'] {
    if (record?.username === undefined) return undefined;
    const { password } = decryptSecrets(this.#cipher, upstreams, record);
    return password === undefined ? undefined : { username: record.username, password };
  }
}
