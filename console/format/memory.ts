import { formatBytes } from '../../protocol/units.ts';
import type { Memory } from '../../protocol/workloads/memory.ts';
import { t } from '../text/text.ts';

/** Formats a memory reservation, and the limit if it differs. */
export function memoryText({ memoryBytes, memoryLimitBytes }: Memory): string {
  const reserved = formatBytes(memoryBytes);
  if (memoryLimitBytes === memoryBytes) return reserved;
  return memoryLimitBytes === undefined
    ? t('memory.unlimited', { reserved })
    : t('memory.limited', { reserved, limit: formatBytes(memoryLimitBytes) });
}
