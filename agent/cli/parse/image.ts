import { fullName, isTag, parseImageReference, upstreamOf } from '../../../protocol/images/image-reference.ts';
import { usageError } from '../cli-error.ts';

/** A repository with an optional tag or digest. */
export interface ImageName {
  readonly repository: string;
  /** The tag or digest, if one was given. */
  readonly reference: string | undefined;
}

/** Matches a name with a shortened digest, as lists print it. */
const SHORTENED = /^(.+)@(sha(?:256|512):[0-9a-f]{6,})$/;

/** Parses `NAME`, `NAME:TAG` or `NAME@DIGEST`. A digest may be shortened, and takes precedence over a tag. */
export function parseImage(text: string): ImageName {
  const [, name = text, digits] = SHORTENED.exec(text) ?? [];
  const parsed = parseImageReference(text) ?? parseImageReference(name);
  if (parsed === undefined) {
    throw usageError(`invalid image '${text}': expected NAME, NAME:TAG or NAME@DIGEST`);
  }
  return { repository: parsed.name, reference: parsed.digest ?? digits ?? parsed.tag };
}

export function parseRepository(text: string): string {
  const { repository, reference } = parseImage(text);
  if (reference !== undefined)
    throw usageError(`'${text}' includes a tag or digest; specify only the repository: ${repository}`);
  return repository;
}

/** Removes the local registry's address, such as `127.0.0.1:5000/`, from a repository name. */
export function stripLocalRegistry(name: string): string {
  const upstream = upstreamOf(name);
  const isOwn = upstream !== undefined && /^(127\.0\.0\.1|localhost)(:|$)/.test(upstream.host);
  return isOwn ? upstream.repository : name;
}

/** Shortens an image for a list. A digest is kept only if there is no tag, and is cut to 12 digits. */
export function shortImage(image: string): string {
  const parsed = parseImageReference(image);
  if (parsed === undefined) return image;
  const name = stripLocalRegistry(parsed.name).replace(/^docker\.io\/(library\/)?/, '');
  if (parsed.tag !== undefined) return `${name}:${parsed.tag}`;
  return parsed.digest === undefined ? name : `${name}@${parsed.digest.slice(0, 'sha256:'.length + 12)}`;
}

/** Lists the repositories that a name may refer to: first the mesh's own, then Docker's expansion of the name. */
export const repositoryCandidates = (name: string): readonly string[] => [
  ...new Set([name, stripLocalRegistry(name), fullName(stripLocalRegistry(name))]),
];

/** Parses comma-separated tag patterns, such as `v*,release-*`. */
export function parseTagGlobs(text: string): readonly string[] {
  const globs = text.split(',').map((glob) => glob.trim());
  const bad = globs.find((glob) => !isTag(glob.replaceAll('*', '_')));
  if (bad !== undefined) throw usageError(`invalid tag pattern '${bad}': expected patterns such as 'v*,release-*'`);
  return globs;
}

/** Parses the values of `--host`, each of which is a comma-separated list. */
export const parseHosts = (texts: readonly string[]): readonly string[] =>
  texts
    .flatMap((text) => text.split(','))
    .map((name) => {
      const trimmed = name.trim();
      if (trimmed === '') throw usageError(`--host: invalid list '${texts.join(' ')}': expected names such as h1,h2`);
      return trimmed;
    });
