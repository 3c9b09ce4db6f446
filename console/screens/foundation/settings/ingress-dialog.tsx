import type { Ingress } from '../../../../protocol/schemas/traffic/route.ts';
import { call } from '../../../api/client.ts';
import { changesOf } from '../../../api/edit.ts';
import { refresh } from '../../../store/resource.ts';
import { routeText } from '../../../text/route-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { useForm } from '../../traffic/network/use-form.ts';
import { ConstraintRows } from '../../workloads/fields/common-rows.tsx';
import { ListField } from '../../workloads/fields/rows.tsx';
import { controlOf, draftOf, type IngressDraft, settingsOf } from './ingress-draft.ts';

/** Edits the ingress settings. It sends only those that changed, which keeps concurrent changes to the others. */
export function IngressDialog({ ingress }: { readonly ingress: Ingress }) {
  const initial = draftOf(ingress);
  const { draft, bind, submit } = useForm<IngressDraft>(initial);
  const read = settingsOf(draft);
  const send = async (after: typeof read.value): Promise<void> => {
    await call('setIngress', { body: changesOf(settingsOf(initial).value, after) });
    refresh('getIngress');
  };
  return (
    <ActionDialog
      title={t('ingress.settings')}
      action={t('action.save')}
      onSubmit={() => submit(read, send, controlOf)}
    >
      <TextField
        label={t('ingress.domain')}
        hint={t('ingress.domainHint')}
        placeholder="apps.example.com"
        {...bind('domain')}
      />
      <ConstraintRows label={t('ingress.selector')} hint={t('ingress.selectorHint')} {...bind('selector')} />
      <ListField
        label={routeText('trustedProxies')}
        hint={routeText('trustedProxiesHint')}
        {...bind('trustedProxies')}
      />
      <div class="form-grid">
        <TextField label={routeText('proxyPort', { scheme: 'HTTP' })} placeholder={t('route.off')} {...bind('http')} />
        <TextField
          label={routeText('proxyPort', { scheme: 'HTTPS' })}
          placeholder={t('route.off')}
          {...bind('https')}
        />
        <p class="whole muted small">{routeText('proxyPortsHint')}</p>
      </div>
    </ActionDialog>
  );
}
