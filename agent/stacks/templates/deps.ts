import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { SecretCipher } from '../../foundation/catalog/secret-cipher.ts';
import type { Git } from '../builds/source/git.ts';

export interface TemplatesDeps {
  readonly records: CatalogView;
  readonly git: Git;
  readonly cipher: SecretCipher;
}
