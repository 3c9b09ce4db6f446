import type { Detail } from '../../protocol/messages/message.ts';
import { detailText } from '../text/text.ts';
import { Icon } from './icon.tsx';

/** Shows warnings from the API, if there are any. */
export function Notices({ of }: { readonly of: readonly Detail[] }) {
  if (of.length === 0) return null;
  return (
    <div class="problem" role="status">
      <Icon name="warning" />
      <div class="grow column-tight">
        {of.map((notice) => (
          <p key={notice.detail} class="lines">
            {detailText(notice)}
          </p>
        ))}
      </div>
    </div>
  );
}
