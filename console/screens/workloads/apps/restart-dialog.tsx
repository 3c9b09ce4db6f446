import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import type { AppName } from '../../../store/lists.ts';
import { goTo } from '../../../store/router.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';

/** Confirms a rolling restart of an app in one cluster. */
export function RestartDialog({ name, cluster }: { readonly name: AppName; readonly cluster: string }) {
  const onSubmit = async (): Promise<void> => {
    const operation = await call('restartApp', { params: name, body: { cluster } });
    goTo(linkTo(['operations', operation.id]));
  };
  return (
    <ActionDialog title={t('restart.title', { app: name.app })} action={t('restart.action')} onSubmit={onSubmit}>
      <p>{t('restart.description', { cluster })}</p>
    </ActionDialog>
  );
}
