import { useState } from 'preact/hooks';
import type { ForgeType, StackForge } from '../../../../../protocol/schemas/data/preview.ts';
import { call } from '../../../../api/client.ts';
import { useItem } from '../../../../store/resource.ts';
import { buildText } from '../../../../text/build-text.ts';
import { previewText } from '../../../../text/preview-text.ts';
import { t } from '../../../../text/text.ts';
import { CheckField } from '../../../../ui/check-field.tsx';
import { ActionDialog } from '../../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../../ui/feature-label.tsx';
import { MessageText } from '../../../../ui/message-text.tsx';
import { Panel } from '../../../../ui/panel.tsx';
import { ResourceView } from '../../../../ui/resource-view.tsx';
import { ChoiceField, TextField } from '../../../../ui/text-field.tsx';
import { DialogButton } from '../../builds/dialog-button.tsx';
import { usePublicOrigin } from '../../builds/webhook-panel.tsx';

type Params = { readonly stack: string };

const FORGES: Readonly<Record<ForgeType, string>> = { github: 'GitHub', gitlab: 'GitLab', gitea: 'Gitea, Forgejo' };
const TOKEN_SECRET = 'forge-token';

/** Shows whether a git stack can call its forge's API, which commit statuses and previews need. */
export function ForgePanel(params: Params) {
  return (
    <ResourceView of={useItem('getPreviews', { params, topics: ['apps'] })}>
      {({ forge }) => (
        <Panel
          title={previewText('forge')}
          badge={<FeatureLabel of="hosted-forges" subject="GitHub, GitLab" />}
          actions={
            <>
              <DialogButton permission="stack.deploy" label={previewText('register')}>
                <RegisterDialog {...params} />
              </DialogButton>
              <DialogButton permission="stack.deploy" label={t('action.edit')}>
                <ForgeDialog params={params} forge={forge} />
              </DialogButton>
            </>
          }
        >
          {forge.problem?.codedDetail?.code === 'forges.no-token' ? (
            <p class="muted">{previewText('noToken')}</p>
          ) : (
            <p class={forge.problem ? 'note wrap' : 'muted'}>
              {forge.problem ? (
                <MessageText of={forge.problem} />
              ) : (
                previewText(forge.statuses === false ? 'statusesOff' : 'statusesOn')
              )}
            </p>
          )}
        </Panel>
      )}
    </ResourceView>
  );
}

function ForgeDialog({ params, forge }: { readonly params: Params; readonly forge: StackForge }) {
  const [type, setType] = useState(forge.type ?? null);
  const [url, setUrl] = useState(forge.url ?? '');
  const [token, setToken] = useState('');
  const [statuses, setStatuses] = useState(forge.statuses ?? true);
  const save = async (): Promise<void> => {
    if (token !== '') await call('setSecret', { params: { ...params, secret: TOKEN_SECRET }, body: { value: token } });
    const tokenSecret = token === '' ? undefined : TOKEN_SECRET;
    await call('setStackForge', { params, body: { type, url: url || null, tokenSecret, statuses } });
  };
  return (
    <ActionDialog title={previewText('forge')} action={t('action.save')} onSubmit={save}>
      <TextField
        label={buildText('auth.token')}
        hint={forge.tokenSecret ? previewText('tokenKept', { name: forge.tokenSecret }) : previewText('tokenHint')}
        value={token}
        onText={(text) => setToken(text.trim())}
        isSecret
      />
      <ChoiceField
        label={previewText('forgeType')}
        value={type ?? ''}
        choices={Object.entries({ '': previewText('detect'), ...FORGES }).map(([value, label]) => ({ value, label }))}
        onChoice={(value) => setType(value === '' ? null : (value as ForgeType))}
      />
      <TextField
        label={previewText('forgeUrl')}
        hint={previewText('forgeUrlHint')}
        value={url}
        onText={(text) => setUrl(text.trim())}
      />
      <CheckField label={previewText('statuses')} isChecked={statuses} onCheck={setStatuses} />
    </ActionDialog>
  );
}

function RegisterDialog(params: Params) {
  const suggested = usePublicOrigin();
  const [origin = suggested, setOrigin] = useState<string>();
  return (
    <ActionDialog
      title={previewText('register')}
      action={previewText('register')}
      onSubmit={() => call('addForgeWebhook', { params, body: { origin: origin.trim() } })}
    >
      <p>{previewText('registerHint')}</p>
      <TextField label={previewText('origin')} hint={previewText('originHint')} value={origin} onText={setOrigin} />
    </ActionDialog>
  );
}
