import type {
  AcmeAccount,
  Certificate,
  CertificateUpload,
  MeshAuthority,
  StoredCertificate,
} from '../../../protocol/schemas/traffic/certificate.ts';
import type { CatalogApi } from '../../foundation/catalog/api.ts';

/** What routes use of the certificates module. */
export interface CertificatesApi {
  readonly certificates: {
    list(): readonly Certificate[];
    /** Validates an upload and encrypts its key. @throws ShoalError invalid-request with field errors, not-ready */
    prepareUpload(name: string, upload: CertificateUpload): { names: string[]; stored: StoredCertificate };
    /** Returns the mesh's CA, and creates it if there is none. */
    authority(signal: AbortSignal): Promise<MeshAuthority>;
    /** Generates a CA and encrypts its key. @throws ShoalError not-ready */
    newAuthority(): Promise<{ id: string; stored: StoredCertificate }>;
    /** Generates and encrypts an ACME account key. @throws ShoalError not-ready */
    newAcmeAccount(): AcmeAccount;
  };
}

export type CertificatesPlatform = CertificatesApi & Pick<CatalogApi, 'run'>;
