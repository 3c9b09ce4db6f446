import { replicationTargetText } from '../../../protocol/images/replication-target.ts';
import type {
  BlobLocation,
  HostImageUsage,
  Image,
  ImageDetail,
  RelatedImage,
  Transfer,
} from '../../../protocol/schemas/images/image.ts';
import type {
  BlobTotal,
  BucketStatus,
  Replication,
  Repository,
} from '../../../protocol/schemas/images/registry-storage.ts';
import { count, formatAge, formatBytes, shortHex } from './format.ts';
import type { Paint } from './paint.ts';
import { amount } from './progress.ts';
import { type Column, fieldLines, tableLines } from './table.ts';

/** Shortens a digest to its algorithm and first digits. */
const shortDigest = (digest: string): string => {
  const hex = digest.indexOf(':') + 1;
  return digest.slice(0, hex) + shortHex(digest.slice(hex));
};

/** Shortens `application/vnd.oci.image.layer.v1.tar+gzip` to `layer.v1.tar+gzip`. */
const shortType = (mediaType: string): string =>
  mediaType.replace(/^application\/vnd\.(oci\.image|docker\.(distribution|image|container))\./, '');

const rulesOf = ({ retention }: Repository): string => {
  const { keepLast, keepTags = [] } = retention ?? {};
  return [...(keepLast === undefined ? [] : [`last ${keepLast}`]), ...keepTags].join(', ');
};

export const repositoryColumns = (nowMs: number): readonly Column<Repository>[] => [
  { title: 'REPOSITORY', cell: (repository) => repository.name },
  { title: 'TAGS', cell: (repository) => repository.tags, isNumber: true },
  { title: 'MANIFESTS', cell: (repository) => repository.manifests, isNumber: true },
  { title: 'SIZE', cell: (repository) => formatBytes(repository.sizeBytes), isNumber: true },
  { title: 'AGE', cell: (repository) => formatAge(repository.pushedAt, nowMs), isNumber: true },
  { title: 'ORIGIN', cell: (repository) => repository.origin },
  { title: 'BASE', cell: (repository) => (repository.isBase ? 'yes' : '') },
  { title: 'RETENTION', cell: rulesOf },
  { title: 'IMMUTABLE', cell: (repository) => repository.immutableTags?.join(', ') },
  { title: 'DESCRIPTION', cell: (repository) => repository.description },
];

export const imageColumns = (nowMs: number): readonly Column<Image>[] => [
  { title: 'TAGS', cell: (image) => image.tags.join(' ') || '-' },
  { title: 'DIGEST', cell: (image) => shortDigest(image.digest) },
  { title: 'SIZE', cell: (image) => formatBytes(image.sizeBytes), isNumber: true },
  { title: 'AGE', cell: (image) => formatAge(image.pushedAt, nowMs), isNumber: true },
  { title: 'PLATFORMS', cell: (image) => image.platforms.join(' ') },
  { title: 'COMMIT', cell: (image) => shortHex(image.revision) },
  { title: 'PUSHED BY', cell: (image) => image.pushedBy },
  { title: 'PUSHED TO', cell: (image) => image.pushedTo },
];

/** Names an image by its first tag, or else by its digest. */
export const imageName = ({ repository, tags, digest }: Image): string =>
  tags[0] === undefined ? `${repository}@${digest}` : `${repository}:${tags[0]}`;

const lineageColumns = (nowMs: number): readonly Column<RelatedImage & { readonly relation: string }>[] => [
  { title: 'IMAGE', cell: imageName },
  { title: 'RELATION', cell: (image) => image.relation },
  { title: 'ADDED LAYERS', cell: (image) => image.addedLayers, isNumber: true },
  { title: 'AGE', cell: (image) => formatAge(image.pushedAt, nowMs), isNumber: true },
];

/** Formats an image's fields, the platform images of an index, the layers, the tag's history and any locations and lineage. */
export function imageLines(image: ImageDetail, paint: Paint): string[] {
  const { manifest, locations = [], lineage: { bases = [], derived = [] } = {} } = image;
  const related = [
    ...bases.toReversed().map((each) => ({ ...each, relation: 'base' })),
    ...derived.map((each) => ({ ...each, relation: 'derived' })),
  ];
  const fields = [
    ['repository', image.repository],
    ['tags', image.tags.join(' ')],
    ['digest', image.digest],
    ['type', image.mediaType],
    ['size', formatBytes(image.sizeBytes)],
    ['commit', image.revision],
    ['subject', manifest.subject],
    ['pushed', `${image.pushedAt} by ${image.pushedBy} to ${image.pushedTo}`],
  ] as const;
  return [
    ...fieldLines(fields, paint),
    ...section('Images', manifest.manifests, PLATFORM_COLUMNS, paint),
    ...section('Layers', manifest.layers, PART_COLUMNS, paint),
    ...image.children.flatMap((child) =>
      section(`Layers of ${shortDigest(child.digest)}`, child.layers, PART_COLUMNS, paint),
    ),
    ...section('Tag history', image.history, HISTORY_COLUMNS, paint),
    ...section('Locations', locations, LOCATION_COLUMNS, paint),
    ...section('Lineage', related, lineageColumns(Date.now()), paint),
  ];
}

type Part = ImageDetail['manifest']['layers'][number];
const PART_COLUMNS: readonly Column<Part>[] = [
  { title: 'BLOB', cell: ({ digest }) => shortDigest(digest) },
  { title: 'SIZE', cell: ({ sizeBytes }) => formatBytes(sizeBytes), isNumber: true },
  { title: 'TYPE', cell: ({ mediaType }) => shortType(mediaType) },
];
const PLATFORM_COLUMNS: readonly Column<ImageDetail['manifest']['manifests'][number]>[] = [
  { title: 'PLATFORM', cell: ({ platform }) => platform ?? '-' },
  { title: 'DIGEST', cell: ({ digest }) => digest },
];
const HISTORY_COLUMNS: readonly Column<ImageDetail['history'][number]>[] = [
  { title: 'DIGEST', cell: ({ digest }) => digest },
  { title: 'PUSHED', cell: ({ pushedAt }) => pushedAt },
  { title: 'BY', cell: ({ pushedBy }) => pushedBy },
];

const section = <Row>(title: string, rows: readonly Row[], columns: readonly Column<Row>[], paint: Paint): string[] =>
  rows.length === 0 ? [] : ['', title, ...tableLines(columns, rows, paint)];

const holders = ({ holders: all }: BlobLocation, isPinned: boolean): string =>
  all
    .filter((holder) => holder.isPinned === isPinned)
    .map(({ hostName }) => hostName)
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
    .join(' ');

const LOCATION_COLUMNS: readonly Column<BlobLocation>[] = [
  { title: 'BLOB', cell: (blob) => shortDigest(blob.digest) },
  { title: 'SIZE', cell: (blob) => formatBytes(blob.sizeBytes), isNumber: true },
  { title: 'TYPE', cell: (blob) => shortType(blob.mediaType) },
  { title: 'COPIES', cell: copies, isNumber: true },
  { title: 'PINNED ON', cell: (blob) => holders(blob, true) },
  { title: 'CACHED ON', cell: (blob) => [holders(blob, false), blob.isInBucket ? '(bucket)' : ''].join(' ').trim() },
];

/** Returns pinned and desired copies, such as `2/3`. For a blob that is only cached, returns the number of copies. */
function copies({ holders: all, wantedCopies }: BlobLocation): string | number {
  return wantedCopies === 0 ? all.length : `${all.filter(({ isPinned }) => isPinned).length}/${wantedCopies}`;
}

export const USAGE_COLUMNS: readonly Column<HostImageUsage>[] = [
  { title: 'HOST', cell: (usage) => usage.hostName },
  { title: 'USED', cell: (usage) => formatBytes(usage.usedBytes), isNumber: true },
  { title: 'PINNED', cell: (usage) => formatBytes(usage.pinnedBytes), isNumber: true },
  { title: 'QUOTA', cell: (usage) => formatBytes(usage.quotaBytes), isNumber: true },
  { title: 'USED%', cell: percent, isNumber: true },
  { title: 'BACKUPS', cell: (usage) => formatBytes(usage.backupBytes ?? 0), isNumber: true },
  { title: 'DISK FREE', cell: (usage) => formatBytes(usage.diskFreeBytes), isNumber: true },
];

function percent({ usedBytes, quotaBytes }: HostImageUsage): string {
  return quotaBytes === 0 ? '' : `${Math.round((usedBytes / quotaBytes) * 100)}%`;
}

export const TRANSFER_COLUMNS: readonly Column<Transfer>[] = [
  { title: 'HOST', cell: (transfer) => transfer.hostName },
  { title: 'BLOB', cell: (transfer) => shortDigest(transfer.digest) },
  { title: 'DONE', cell: (t) => amount({ bytes: t.doneBytes, totalBytes: t.sizeBytes }), isNumber: true },
  { title: 'RATE', cell: (transfer) => `${formatBytes(transfer.bytesPerS)}/s`, isNumber: true },
  { title: 'FROM', cell: sourcesOf },
];

/** Returns a list such as `h2 34M, h3 12M, upstream 2M`. */
function sourcesOf({ peers, originBytes }: Transfer): string {
  const from = peers.map(({ hostName, doneBytes }) => `${hostName} ${formatBytes(doneBytes)}`);
  return [...from, ...(originBytes === 0 ? [] : [`upstream ${formatBytes(originBytes)}`])].join(', ');
}

const totalText = (total: BlobTotal): string => `${count(total.count, 'blob')}, ${formatBytes(total.sizeBytes)}`;

/** Formats the image bucket, its backlog and its problems. It is empty if the mesh has no bucket. */
export function bucketLines({ current, previous, backlog, damaged, problems }: BucketStatus, paint: Paint): string[] {
  if (current === undefined && previous.length === 0) return [];
  const destination = current === undefined ? 'the hosts' : 'the new bucket';
  const fields = [
    ['bucket', current?.location ?? 'off'],
    ['endpoint', current?.endpoint],
    ['stored', current && totalText(current.stored)],
    ['backlog', current && (backlog.count === 0 ? 'none' : totalText(backlog))],
    ...previous.map(
      ({ location, stored }) =>
        ['previous', `${location}: ${totalText(stored)} left to copy to ${destination}; keep it and its key`] as const,
    ),
    ...problems.map(({ detail }) => ['problem', detail] as const),
    ...damaged.map(({ digest, damage, repositories }) => [damage, `${digest} in ${repositories.join(', ')}`] as const),
  ] as const;
  return ['', ...fieldLines(fields, paint)];
}

export const replicationColumns = (nowMs: number): readonly Column<Replication>[] => [
  { title: 'REPOSITORY', cell: ({ repository }) => repository },
  { title: 'TARGET', cell: replicationTargetText },
  { title: 'STATE', cell: ({ state }) => state },
  { title: 'TAGS', cell: (each) => `${each.copiedTags}/${each.copiedTags + each.pendingTags}`, isNumber: true },
  { title: 'LAST COPY', cell: ({ lastCopiedAt: at }) => (at ? formatAge(at, nowMs) : '-'), isNumber: true },
];

/** Returns one line for each failure of a replication. */
export const replicationProblems = ({ repository, failures }: Replication): string[] =>
  failures.map(({ tag, detail }) => `cannot replicate ${repository}${tag === undefined ? '' : `:${tag}`}: ${detail}`);
