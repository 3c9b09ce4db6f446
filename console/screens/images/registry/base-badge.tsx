import { lineageText } from '../../../text/lineage-text.ts';

/** Marks a repository of base images. */
export const BaseBadge = () => <span class="badge tone-idle">{lineageText('base')}</span>;
