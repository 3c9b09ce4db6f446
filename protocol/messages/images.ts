/** English templates for the messages of `agent/images/registry`. Those of the worker thread are in `registry.ts`. */
export const images = {
  // Events
  'images.pushed': 'Pushed {repository}:{tag}',
  'images.pushed-by-digest': 'Pushed {repository}@{digest}',
  'images.cleaned-up': 'Removed the unused images that {stack} had built in {repository}: {tags}',
  'images.untagged': 'Deleted tag {repository}:{tag}',
  'images.deleted': 'Deleted image {repository}@{digest}',
  'images.repository-updated': 'Updated repository {repository}',
  'images.repository-deleted': 'Deleted repository {repository}',
  'images.namespace-updated': 'Updated the quota of namespace "{namespace}"',
  'images.preheat-requested': 'Requested a preheat of {image} on {count} {count|host|hosts}',
  'images.verify-requested': 'Requested blob verification on {count} {count|host|hosts}',
  'images.engine-cleaned': 'removed {what}',
  'images.gc-requested': 'Requested image garbage collection on {count} {count|host|hosts}',

  // Resolving images
  'images.invalid-reference': '"{image}" is not a valid image reference.',
  'images.image-not-found': 'Image "{image}" does not exist.',
  'images.not-in-repository':
    'Image {image} was not found: repository {repository} has no tag or digest {reference}. Run "shoal image ls {repository}" to list its images.',
  'images.not-in-upstream':
    'Image {image} was not found: {host} does not have {repository}:{reference}. Check the name and the tag.',
  'images.not-in-mesh': '{image} has not been pushed to the mesh. {reason}',
  'images.local-only':
    '{image} exists only as a local Docker image. Push it to the mesh so that other hosts can pull it.',
  'images.manifest-not-found': 'Repository "{repository}" has no manifest {digest}.',
  'images.manifest-unavailable': 'No host could provide the manifest {digest}.',
  'images.tag-not-found': 'Repository "{repository}" has no tag "{tag}".',
  'images.repository-not-found': 'Repository "{repository}" does not exist.',
  'images.uplink-failed': 'This worker could not download {digest} from a member: {reason}',
  'images.last-copies': 'Pushed images of {names}. {advice}',
  'images.last-replicas': 'Copy them to other hosts with: shoal host drain {host} --wait',
  'images.last-replicas-moving':
    'They are being copied from {host}, so try again later. That needs a member that is reachable, is not drained, and has disk space.',
  'images.last-replicas-unreachable':
    '{host} does not respond, and no other host has all of their data. Start it, and wait until they are copied.',
  'images.no-uplink': 'This worker has no connection to a member. Check its network.',
  'images.host-is-worker':
    '{name} is a worker, which gets only the images of its replicas and cleans up by itself. Name only full members.',
  'images.not-a-plain-image':
    'The worker sent an index, an attachment or foreign layers instead of one image. Check that host.',
  'images.received-too-large':
    'The new layers of the image exceed the disk limit of the build ({max}). Raise the limit.',
  'images.received-wrong-size':
    'The worker sent the layer {digest} with a different size than its manifest says. Check that host.',
  'images.blob-not-found': 'No host has the blob {digest}.',

  // Pushing and deleting
  'images.manifest-invalid': 'Invalid manifest: {problems*; }.',
  'images.manifest-field-error': '{pointer} {problem}',
  'images.manifest-digest-mismatch': 'The manifest does not match the digest in the request.',
  'images.manifest-references-missing':
    'The manifest references content that the registry does not have: {digests}. Push it first.',
  'images.manifest-size-mismatch':
    'The manifest declares {sizeBytes} bytes for {digest}, but the blob has {actualBytes} bytes.',
  'images.push-to-upstream':
    'Cannot push to {repository} because it belongs to an upstream registry. Push to that registry directly, or use a name without its host.',
  'images.too-many-tags':
    'Repository "{repository}" has reached the limit of {max} tags. Delete some tags, or set a retention rule.',
  'images.too-many-repositories':
    'The mesh has reached the limit of {max} repositories with retention rules or a description.',
  'images.repository-too-large':
    'Repository "{repository}" has {count} tags and manifests, too many to delete at once. Delete some images first, or set a retention rule.',
  'images.repository-in-use':
    'Repository "{repository}" is used by {dependent}. Delete that first, or force the deletion.',
  'images.image-in-use':
    'Image "{repository}@{digest}" is used by {dependent}. Delete that first, or force the deletion.',
  'images.dependent-version': 'app "{stack}/{app}", version {number}',
  'images.dependent-index': 'the index tagged "{tag}"',
  'images.quota-full':
    'Namespace "{namespace}" is full: it uses {used} of its {quota} quota. Delete images, or raise the quota.',
  'images.quota-upload-too-large':
    'Namespace "{namespace}" uses {used} of its {quota} quota, so another {size} does not fit. Delete images, or raise the quota.',
  'images.quota-image-too-large':
    'Namespace "{namespace}" uses {used} of its {quota} quota, and this image would bring it to {after}. Delete images, or raise the quota.',
  'images.quota-on-upstream': 'Cannot set a quota on an upstream registry, because its images are only cached.',
  'images.too-many-namespaces': 'The mesh has reached the limit of {max} namespaces with a quota.',

  // Upstream registries
  'images.invalid-upstream-host': 'Invalid registry host "{host}": it {reason}.',
  'images.base-or-replicated': 'Base repositories and replicated ones cannot be listed together. Choose one filter.',
  'images.incomplete-login': 'A login needs both a username and a password. Set both, or remove both.',
  'images.not-an-upstream-repository': '{repository} does not belong to an upstream registry.',
  'images.upstream-manifest-invalid': 'Cannot use {image} from the upstream registry. {reason}',
  'images.upstream-blob-corrupt':
    'The data from the upstream registry does not match the digest {digest} and was discarded.',

  // Replication and downloads
  'images.not-replicated': 'Could not replicate the image to a second host. Push it again. Last error: {reason}',
  'images.no-space-for-replica': 'No second host has enough space for the image. {reason}',
  'images.replica-quota-exceeded':
    'The host uses {used} of the {limit} it allows for replicas, so another {size} does not fit. Raise SHOAL_IMAGES_QUOTA on the host, or delete images.',
  'images.replication-timeout': 'Timed out while replicating the blob.',
  'images.trackers-not-responding':
    'Could not locate the blobs because the hosts that track them are not responding. Push again in a moment.',
  'images.host-not-responding': 'The host did not respond.',
  'images.blob-deleted': 'Blob {digest} was deleted during the transfer.',
  'images.blob-evicted': 'Blob {digest} was removed from the host before it could be pinned.',
  'images.no-space-for-blob': 'This host does not have enough disk space for {digest}.',
  'images.peer-blob-corrupt':
    'The data from other hosts does not match the digest {digest}. It is being downloaded again.',
  'images.download-cancelled': 'The download was stopped because no client needs it any more.',
  'images.agent-stopping': 'The agent is stopping.',
  'images.catalog-not-synced': 'This host has not synced the catalog yet. Try again later.',

  // Image operations
  'images.hosts-and-cluster': 'Specify either hosts or a cluster, not both.',
  'images.host-not-found': 'Host "{name}" does not exist.',
  'images.cluster-not-found': 'Cluster "{name}" does not exist.',
  'images.hosts-down': 'Some hosts are down: {hosts}. Remove them from the request.',
  'images.host-dead': '{name} (dead)',
  'images.host-left': '{name} (shut down)',
  'images.no-hosts-up': 'No healthy host can run the operation.',
  'images.no-cluster-hosts-up': 'No healthy host in cluster "{cluster}" can run the operation.',
  'images.too-many-operations':
    '{count} image operations are already running, which is the limit. Wait for one to finish, or cancel one.',
  'images.nothing-pushed': "Docker did not push the image. Check Docker's log, and try again.",
  'images.registry-disabled':
    'Cannot pull the image because the registry is disabled on this host. Set SHOAL_REGISTRY_LISTEN to enable it.',
  'images.hosts-failed': '{count} of {total} {total|host|hosts} failed.',
  'images.more-hosts': 'and {count} more {count|host|hosts}',
  'images.batch-done': '{size} in total',
  'images.batch-failed': '{size} in total, and {count} {count|host has|hosts have} failed: {hosts}',
  'images.pulling': 'pulling',
  'images.pulling-from': 'pulling from {count} {count|host|hosts}',
  'images.bucket-verification': 'verification of the bucket by {count} {count|host|hosts}',
  'images.damage-found': '{host} has found corrupt blobs, which are replaced with intact copies.',
  'images.blobs-removed': '{count} {count|blob|blobs} removed, {size} freed',
  'images.blobs-intact': '{count} {count|blob is|blobs are} intact',
  'images.blobs-corrupt': '{count} of {total} blobs {count|was|were} corrupt and will be downloaded again: {digests}',
  'images.blobs-lost': 'Found corrupt blobs that no other host has. Push or pull their images again: {digests}',

  // Field errors, which are shown after the name of the field
  'images.field-required': 'is required',
  'images.field-reference-format': 'must have the form [REGISTRY/]NAME[:TAG][@DIGEST]',
  'images.field-image-not-found': 'image not found',
  'images.field-manifest-not-found': 'manifest not found',
  'images.field-tag-not-found': 'tag not found',
  'images.field-repository-not-found': 'repository not found',
  'images.field-host-not-found': 'host not found',
  'images.field-cluster-not-found': 'cluster not found',
  'images.field-not-in-registry': 'is not in any registry',
  'images.field-not-a-member': '{hostId} is not a member of the mesh',
  'images.field-conflicts-with-hosts': 'cannot be combined with hosts',
  'images.field-hosts-down': 'includes hosts that are down: {hosts}',
  'images.field-no-hosts-up': 'has no healthy host',
  'images.field-tag-limit': 'exceeds the tag limit',
  'images.field-upstream-namespace': 'is the name of an upstream registry',
  'images.field-host-format': 'must contain a dot or a port to be recognised in image names',
  'images.field-host-alias': 'must be written as "{host}"',
  'images.field-actual-digest': 'does not match the actual digest {digest}',
  'images.field-actual-size': 'has {sizeBytes} bytes',
  'images.field-blob-missing': 'is not in the registry',
  'images.field-not-json': 'must be valid JSON in UTF-8',
  'images.field-not-object': 'must be a JSON object',
  'images.field-not-string': 'must be a string',
  'images.field-not-array': 'must be an array',
  'images.field-not-descriptor': 'must be a descriptor',
  'images.field-not-digest': 'must be a sha256 or sha512 digest',
  'images.field-not-media-type': 'must be a media type',
  'images.field-not-allowed': 'is not allowed in {mediaType}',
  'images.field-size-range': 'must be an integer from 0 to {max}',
  'images.field-too-many-items': 'has {count} items, but the limit is {max}',
  'images.field-index-too-large': 'has more than {maxManifests} manifests or {maxBlobs} other entries',
  'images.field-media-type-mismatch': 'is {mediaType}, but the Content-Type is {sent}',
  'images.field-unsupported-media-type': 'is {mediaType}, which is not a supported manifest type',
  'images.field-schema-version': 'must be 2',
  'images.field-schema-1': 'is 1, which is obsolete. Push with a client from 2017 or later',
  'images.tag-immutable':
    'The tag {repository}:{tag} is immutable. Use another tag, or ask an admin to change the rule with "shoal image set --immutable-tags".',
  'images.delete-immutable':
    'The tag {repository}:{tag} is immutable. To delete it or its image, first change the rule with "shoal image set --immutable-tags" or "shoal image set --mutable".',
  'images.upstream-immutable':
    'The tags of {repository} follow its upstream registry, so they cannot be immutable. Deploy a digest instead.',
  'images.tag-restored':
    'Both sides of a partition pushed the immutable tag {repository}:{tag}. It keeps the first image, {digest}. Push the other one under a new tag.',
} as const;
