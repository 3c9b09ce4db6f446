import Type from 'typebox';
import { field, secret } from '../../resources/fields.ts';
import { resource, type TypeOf } from '../../resources/resource.ts';
import { RegistrySecret } from './upstream.ts';

const rate = (label: string) =>
  field(Type.Integer({ minimum: 64 * 1024, maximum: Number.MAX_SAFE_INTEGER }), { label, example: 50 * 1024 ** 2 });

export const imageLimits = resource('image-limits', {
  noun: 'bandwidth limits for images',
  purpose:
    'Limits the bandwidth that each host uses for image transfers. A rate that is not set is unlimited. Changes apply immediately, also to running transfers.',
  deletion: 'Image transfers can then use all bandwidth.',
  examples: ['shoal setting set image-limits --upload 50m --unset origin'],
  fields: {
    uploadBytesPerS: rate('Upload to other hosts'),
    downloadBytesPerS: rate('Download from other hosts'),
    originBytesPerS: rate('Download from upstream registries'),
  },
  columns: ['uploadBytesPerS', 'downloadBytesPerS', 'originBytesPerS'],
});

export const imageCleanup = resource('image-cleanup', {
  noun: 'image clean-up',
  purpose:
    'Deletes the images that stacks have built for themselves, once no deploy, app version or build uses them. Images that users push are never deleted by this.',
  deletion: 'The unused images of stacks are deleted again.',
  examples: ['shoal setting set image-cleanup --keep-unused'],
  fields: {
    keepsUnused: field(Type.Boolean(), { label: 'Keep unused images', flag: 'keep-unused', default: false }),
  },
  columns: ['keepsUnused'],
});

export const ShortId = Type.String({ pattern: '^[0-9a-f]{16}$' });

const FOLDER = '[A-Za-z0-9_-][A-Za-z0-9._-]*';

export const imageBucket = resource('image-bucket', {
  noun: 'image bucket',
  purpose:
    'Also stores pushed images in an S3 bucket. Hosts may then evict the images that no app version uses. If you change the bucket, its images are copied to the new one. Keep the old bucket and its key until "shoal image df" no longer lists it.',
  deletion:
    'All images are copied back to the hosts, which need space for them. No object is deleted. Keep the bucket and its key until "shoal image df" no longer lists it.',
  examples: [
    'shoal setting set image-bucket --endpoint https://s3.example.com --bucket images --access-key-id ID --secret-key-file key.txt',
  ],
  fields: {
    endpoint: field(Type.String({ pattern: '^https?://[A-Za-z0-9.:\\[\\]-]+/?$', maxLength: 256 }), {
      label: 'Endpoint',
      help: 'The URL of the S3 server, without a path.',
      isRequired: true,
      example: 'https://s3.eu-west-1.amazonaws.com',
    }),
    bucket: field(Type.String({ pattern: '^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$', maxLength: 63 }), {
      label: 'Bucket',
      help: 'The name of an existing bucket.',
      isRequired: true,
      example: 'images',
    }),
    region: field(Type.String({ pattern: '^[A-Za-z0-9_-]+$', maxLength: 64 }), {
      label: 'Region',
      default: 'us-east-1',
    }),
    prefix: field(Type.String({ pattern: `^/?${FOLDER}(/${FOLDER})*/?$`, maxLength: 128 }), {
      label: 'Prefix',
      isRare: true,
      help: 'Objects are stored under PREFIX/MESH-ID/.',
      default: 'shoal',
    }),
    isVirtualHosted: field(Type.Boolean(), {
      label: 'Bucket in the host name',
      isRare: true,
      help: 'Some providers require this, and call it virtual-hosted style.',
    }),
    accessKeyId: field(Type.String({ pattern: '^[\\x21-\\x7e]+$', maxLength: 256 }), {
      label: 'Access key ID',
      help: 'The key is checked first. It must be allowed to list, read, write and delete objects.',
      isRequired: true,
      example: 'YOUR_KEY_ID',
    }),
    secretAccessKey: secret(
      field(RegistrySecret, { label: 'Secret key', flag: 'secret-key', isRequired: true, example: 'YOUR_SECRET_KEY' }),
      { sentTo: ['endpoint', 'accessKeyId'] },
    ),
  },
  derived: {
    id: Type.String({ ...ShortId, description: 'Follows from the endpoint and the location of the objects.' }),
    meshId: Type.String({
      pattern: '^[A-Za-z0-9]+$',
      maxLength: 64,
      description: 'The mesh that writes there. A mesh that was restored from a backup has another ID, and only reads.',
    }),
  },
  columns: ['endpoint', 'bucket'],
});

/** A bucket that stores pushed blobs. A previous one is only read, until its blobs are somewhere else. */
export type BucketRecord = TypeOf<typeof imageBucket, 'record'>;
