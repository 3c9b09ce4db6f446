import type { ComponentChildren } from 'preact';
import { t } from '../../../text/text.ts';
import { closeDialog } from '../../../ui/dialog.tsx';

/** A dialog that only shows something. */
export const InfoDialog = ({ title, children }: { readonly title: string; readonly children: ComponentChildren }) => (
  <form class="is-wide">
    <h2 id="dialog-title">{title}</h2>
    {children}
    <footer>
      <button type="button" onClick={closeDialog}>
        {t('action.close')}
      </button>
    </footer>
  </form>
);
