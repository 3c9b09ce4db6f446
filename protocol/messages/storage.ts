/** English templates for the messages about the registry's bucket, and about replication to other registries. */
export const storage = {
  'storage.unreachable': '{resource}: the server cannot be reached ({reason}).',
  'storage.no-tls': '{resource}: the server does not use TLS. If that is intended, start the endpoint with http://.',
  'storage.status': '{resource}: the server returned HTTP {status}.',
  'storage.status-with-code': '{resource}: the server returned HTTP {status} ({code}).',
  'storage.invalid-response': '{resource}: the response is not that of an S3 server.',
  'storage.invalid-endpoint': 'The endpoint {endpoint} is not a valid URL for this bucket.',
  'storage.check-failed':
    'The bucket cannot be used: {reason} Check its endpoint, name and region, and that the key may list, read, write and delete objects.',
  'storage.buckets-forgotten': 'The previous image buckets were forgotten',
  'storage.bucket-released': 'The bucket {location} is no longer needed. Its objects can be deleted',
  'storage.no-bucket': 'No bucket is set. Set one with "shoal setting set image-bucket".',
  'storage.no-previous-bucket': 'There is no previous bucket.',
  'storage.too-many-buckets':
    '{max} earlier buckets are still being copied. Wait until "shoal image df" no longer lists them.',
  'storage.bucket-down':
    'The image bucket is not working: {reason} {count} {count|blob is|blobs are} waiting for upload. Hosts keep their copies until it works again.',
  'storage.previous-bucket-down':
    'The previous image bucket is not working: {reason} {count} {count|blob has|blobs have} not been copied from it yet.',
  'storage.bucket-inherited':
    'The image bucket belongs to the mesh that this one was restored from, so it is only read. Run "shoal setting set image-bucket" again.',
  'storage.objects-damaged':
    '{count} {count|object|objects} of the image bucket {count|is|are} corrupt or missing. Hosts repair those that they still have. For the others, push the image again.',
  'storage.object-corrupt':
    'The object of blob {digest} in the bucket is corrupt, and is not used. Unless a host still has the blob, push the image again.',
  'storage.object-missing':
    'The object of blob {digest} is missing from the bucket. Unless a host still has the blob, push the image again.',
  'storage.object-repaired': 'The object of blob {digest} in the bucket is intact again',
  'storage.blob-not-read':
    'No host has the blob {digest}, and the bucket did not provide it. A mesh admin can see why with "shoal image df".',
  'storage.objects-intact': '{count} {count|object|objects} in the bucket verified',
  'storage.objects-repairable':
    '{count} of {total} objects in the bucket are corrupt or missing, and are uploaded again: {digests}',
  'storage.objects-lost':
    'These objects in the bucket are corrupt or missing, and no host has them. Push their images again: {digests}',
  'storage.target-check-failed': 'The target does not accept pushes: {reason} Check its address and the login.',
  'storage.target-private': 'The target has a private address. Only a mesh admin can set such a target.',
  'storage.target-refused': '{resource}: the registry returned HTTP {status} ({code}).',
  'storage.target-changed-digest': '{resource}: the registry stored the manifest under another digest.',
  'storage.invalid-target': '{name} is not a repository name. Give the registry separately, as the URL.',
  'storage.replication-set': 'Repository {repository} is now replicated to {target}',
  'storage.replication-deleted': 'Repository {repository} is no longer replicated',
  'storage.replication-not-found': 'Repository {repository} is not replicated.',
  'storage.replication-of-cache':
    '{repository} is the cache of an upstream registry. Only pushed repositories can be replicated.',
  'storage.replication-failed': 'Cannot replicate {repository}:{tag}: {reason}',
  'storage.owner-changed':
    'The repository has a new owner, so replication has stopped. Set the target again with "shoal image set --replicate-to".',
} as const;
