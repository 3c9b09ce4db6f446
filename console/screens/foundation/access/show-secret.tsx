import { t } from '../../../text/text.ts';
import { CopyButton } from '../../../ui/copy-button.tsx';
import { closeDialog, openDialog } from '../../../ui/dialog.tsx';

interface Secret {
  readonly title: string;
  readonly description: string;
  readonly secret: string;
}

/** Replaces the open dialog with one that shows a newly created secret. */
export function showSecret(title: string, description: string, secret: string): void {
  openDialog(() => <SecretView title={title} description={description} secret={secret} />);
}

const SecretView = ({ title, description, secret }: Secret) => (
  <div>
    <h2 id="dialog-title">{title}</h2>
    <p>{description}</p>
    <pre class="note">{secret}</pre>
    <footer>
      <button type="button" onClick={closeDialog}>
        {t('action.close')}
      </button>
      <CopyButton value={secret} isPrimary />
    </footer>
  </div>
);
