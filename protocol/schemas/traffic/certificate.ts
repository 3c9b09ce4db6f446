import Type from 'typebox';
import { field } from '../../resources/fields.ts';
import { resource, type TypeOf } from '../../resources/resource.ts';
import { EncryptedSecret, Name, Timestamp } from '../foundation/common.ts';
import { codedDetail, detailOf } from '../foundation/message.ts';
import { command, requestBody } from '../foundation/request.ts';

export const certificateLimits = {
  /** Uploaded certificates in one mesh. */
  uploads: 256,
  /** Names in one certificate. */
  names: 256,
  /** A certificate with its chain, in PEM. */
  pemLength: 32_768,
  issuerLength: 256,
  /** The error of a failed ACME order. */
  detailLength: 1_024,
  warningLength: 1_280,
} as const;

export const LETS_ENCRYPT_DIRECTORY = 'https://acme-v02.api.letsencrypt.org/directory';

/** Matches a lowercase host name or IPv4 address. The first label may be `*`. */
export const SERVER_NAME_PATTERN = '^(\\*\\.)?[a-z0-9][a-z0-9_.-]*$';
export const ServerName = Type.String({ pattern: SERVER_NAME_PATTERN, maxLength: 253 });

const Pem = Type.String({ minLength: 1, maxLength: certificateLimits.pemLength });
const Issuer = Type.String({ maxLength: certificateLimits.issuerLength });
const Names = Type.Array(ServerName, { minItems: 1, maxItems: certificateLimits.names });
const AuthorityId = Type.String({ pattern: '^[0-9a-f]{16}$' });
const updated = { updatedAt: Timestamp, updatedBy: Type.String({ maxLength: 128 }) };

/** A certificate with its chain, and its private key encrypted with the mesh key. */
const StoredCertificate = Type.Object({
  certPem: Pem,
  encryptedKey: EncryptedSecret,
  issuer: Issuer,
  notBefore: Timestamp,
  notAfter: Timestamp,
});
export type StoredCertificate = Type.Static<typeof StoredCertificate>;

/** The certificate authority (CA) of the mesh. After a partition there may be several, and the oldest of the last generation is used. */
export const AuthorityRecord = Type.Object({
  id: AuthorityId,
  ...StoredCertificate.properties,
  createdAt: Timestamp,
  /** How many times the CA has been replaced. */
  generation: Type.Optional(Type.Integer({ minimum: 1 })),
});
export type AuthorityRecord = Type.Static<typeof AuthorityRecord>;

const ChallengeType = Type.Union([Type.Literal('http-01'), Type.Literal('dns-01')], {
  description: 'How the ACME server validated the name.',
});
export type ChallengeType = Type.Static<typeof ChallengeType>;

/** A certificate that Shoal obtained for one name. */
export const IssuedRecord = Type.Object({
  name: ServerName,
  source: Type.Union([Type.Literal('acme'), Type.Literal('mesh-ca')]),
  /** The URL of the ACME directory, or the id of the mesh's CA. */
  issuedBy: Type.String({ maxLength: 1_024 }),
  issuedAt: Timestamp,
  /** Absent for HTTP-01 and for the mesh's CA. */
  challenge: Type.Optional(Type.Literal('dns-01')),
  ...StoredCertificate.properties,
});
export type IssuedRecord = Type.Static<typeof IssuedRecord>;

export const UploadRecord = Type.Object({ name: Name, names: Names, ...StoredCertificate.properties, ...updated });
export type UploadRecord = Type.Static<typeof UploadRecord>;

const orderProgress = {
  attempts: Type.Integer({ minimum: 0 }),
  nextAttemptAt: Type.Optional(Timestamp),
  detail: Type.String({
    maxLength: certificateLimits.detailLength,
    description: 'The error of the last attempt. Empty if none has failed.',
  }),
  codedDetail,
};

/** The attempts to get an ACME certificate for one name. It is written before each attempt and deleted on success. */
export const OrderRecord = Type.Object({
  name: ServerName,
  /** The latest `updatedAt` of the ACME settings and the DNS zones. Saving one of them again resets the back-off. */
  settingsAt: Timestamp,
  ...orderProgress,
  nextAttemptAt: Timestamp,
  /** The HTTP-01 token of the running attempt. */
  token: Type.Optional(Type.String({ maxLength: 256 })),
});
export type OrderRecord = Type.Static<typeof OrderRecord>;

/** The mesh's account at any ACME server. It outlives the ACME setting, because servers tie rate limits and CAA records to it. */
export const AcmeAccount = Type.Object({
  encryptedKey: EncryptedSecret,
  /** The thumbprint of the public key (RFC 7638). */
  thumbprint: Type.String({ pattern: '^[A-Za-z0-9_-]{43}$' }),
});
export type AcmeAccount = Type.Static<typeof AcmeAccount>;

export const Certificate = Type.Object(
  {
    name: Type.String({ description: 'The name given to an upload, or the host name of an automatic certificate.' }),
    names: Names,
    source: Type.Union([Type.Literal('uploaded'), Type.Literal('acme'), Type.Literal('mesh-ca')]),
    challenge: Type.Optional(ChallengeType),
    state: Type.Union(
      [Type.Literal('active'), Type.Literal('standby'), Type.Literal('unused'), Type.Literal('expired')],
      {
        description:
          '`active`: served for a route. `standby`: another certificate takes precedence. `unused`: no route has any of its names.',
      },
    ),
    /** Why ACME does not order this name. */
    problem: Type.Optional(detailOf(certificateLimits.detailLength)),
    issuer: Issuer,
    notBefore: Timestamp,
    notAfter: Timestamp,
    renewAt: Type.Optional(Type.String({ description: 'When it will be renewed. Absent if Shoal does not renew it.' })),
    order: Type.Optional(
      Type.Object(orderProgress, { description: 'Present while an ACME order for this name is pending or failing.' }),
    ),
  },
  { $id: 'Certificate' },
);
export type Certificate = Type.Static<typeof Certificate>;

export const CertificateWarning = Type.Object(
  {
    name: Type.String(),
    kind: Type.Union([
      Type.Literal('not-ordered'),
      Type.Literal('pending'),
      Type.Literal('order-failed'),
      Type.Literal('renewal-failed'),
    ]),
    ...detailOf(certificateLimits.warningLength).properties,
  },
  { description: "Why a name is served with a certificate from the mesh's CA, or why its ACME renewal fails." },
);
export type CertificateWarning = Type.Static<typeof CertificateWarning>;

export const CertificateUpload = requestBody('CertificateUpload', {
  certPem: Type.String({ ...Pem, description: 'The certificate, followed by its intermediate certificates, in PEM.' }),
  keyPem: Type.String({ ...Pem, description: 'Its private key in PEM, without a passphrase. It is never returned.' }),
});
export type CertificateUpload = Type.Static<typeof CertificateUpload>;

export const MeshAuthority = Type.Object(
  {
    certPem: Pem,
    fingerprint: Type.String({ description: 'The SHA-256 of the certificate, as `sha256:HEX`.' }),
    subject: Issuer,
    createdAt: Timestamp,
    notAfter: Timestamp,
  },
  { $id: 'MeshAuthority' },
);
export type MeshAuthority = Type.Static<typeof MeshAuthority>;

export const acme = resource('acme', {
  noun: 'ACME server',
  purpose:
    "Gets and renews certificates for public names, from Let's Encrypt or another ACME server. Each name must reach an ingress host on port 80, or be in one of the mesh's DNS zones. Wildcards need a DNS zone.",
  deletion: 'Existing certificates are served until they expire, but are not renewed.',
  examples: ['shoal setting set acme --email ops@example.com'],
  fields: {
    email: field(Type.String({ pattern: '^[^@\\s,?]+@[^@\\s,?]+$', maxLength: 254 }), {
      label: 'Email address',
      help: "The contact address of the account. By saving it, you accept the provider's terms of service.",
      isRequired: true,
      example: 'ops@example.com',
    }),
    directory: field(Type.String({ pattern: '^https://[^#@\\s]+$', maxLength: 1_024 }), {
      label: 'Directory URL',
      isRare: true,
      default: LETS_ENCRYPT_DIRECTORY,
    }),
    caPem: field(Pem, {
      label: 'CA of the ACME server',
      isRare: true,
      help: 'In PEM format, only for a private server. It is removed when the directory changes, unless you give it again.',
      isMultiline: true,
    }),
  },
  derived: { provider: Type.Optional(Type.String({ maxLength: 1_024, description: 'The host of the directory.' })) },
  computed: { provider: { label: 'Accepted terms of service', value: ({ provider }) => provider } },
  columns: ['email', 'directory'],
});
export type AcmeRecord = TypeOf<typeof acme, 'record'>;

export const consoleDomain = resource('console', {
  noun: 'console domain',
  purpose:
    'Gives the console, the API and the registry a DNS name. They serve an uploaded or ACME certificate for it, if there is one.',
  deletion: "The console, the API and the registry are then served only with certificates from the mesh's CA.",
  examples: ['shoal setting set console --domain shoal.example.com'],
  fields: {
    domain: field(Type.String({ pattern: '^[A-Za-z0-9][A-Za-z0-9-]*(\\.[A-Za-z0-9-]+)+$', maxLength: 253 }), {
      label: 'Domain',
      help: 'Point it at one or more hosts.',
      isRequired: true,
      example: 'shoal.example.com',
    }),
  },
  columns: ['domain'],
});

export const certificateCommands = [
  command('ca.replace', { id: AuthorityId, stored: StoredCertificate, newAccount: AcmeAccount }),
  command('certificate.put', { certificate: Name, names: Names, stored: StoredCertificate }),
  command('certificate.delete', { certificate: ServerName }),
  command('acme.retry', {}),
  /** Proposes a CA. It is stored only if the mesh has none. */
  command('ca.create', { id: AuthorityId, stored: StoredCertificate }),
] as const;
