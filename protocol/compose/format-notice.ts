import type { StackNotice } from '../schemas/stacks/stack-document.ts';

/** Formats a notice as `file:line: key: text`, without the parts that are unknown. */
export function formatNotice({ at, detail }: StackNotice): string {
  const place = at?.line ? `${at.file}:${at.line}` : at?.file;
  return [place, at?.key, detail].filter(Boolean).join(': ');
}
