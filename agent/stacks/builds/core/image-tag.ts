const TAG_LENGTH_MAX = 128;

/** Returns the tag `GITTAG-COMMIT-REVISION`. Without a git tag, it starts with the branch. Invalid characters become `-`. */
export function imageTag(
  source: { readonly ref: string; readonly commit: string; readonly nearestTag: string | undefined },
  revision: number,
): string {
  const suffix = `-${source.commit.slice(0, 7)}-${revision}`;
  const name = (source.nearestTag ?? source.ref.replace(/^refs\/(heads|tags)\//, ''))
    .replace(/[^\w.-]+/g, '-')
    .replace(/^[.-]+/, '');
  return `${name.slice(0, TAG_LENGTH_MAX - suffix.length) || 'git'}${suffix}`;
}
