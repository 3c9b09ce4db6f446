import type { NetworkAttachment } from '../../../protocol/schemas/traffic/network.ts';

/** Formats the networks of an app or a container, with their aliases. */
export const formatAttachments = (attachments: readonly NetworkAttachment[]): string =>
  attachments
    .map(({ name, aliases = [] }) => (aliases.length === 0 ? name : `${name} (as ${aliases.join(', ')})`))
    .join(', ');
