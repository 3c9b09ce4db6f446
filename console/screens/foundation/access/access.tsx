import { useState } from 'preact/hooks';
import type { Token } from '../../../../protocol/schemas/foundation/join-token.ts';
import { call } from '../../../api/client.ts';
import { isCount } from '../../../format/name.ts';
import { SectionHead } from '../../../shell/section-head.tsx';
import { nowMs } from '../../../store/clock.ts';
import { refresh, useList } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Empty, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { TokensPanel } from '../users/tokens-panel.tsx';
import { showSecret } from './show-secret.tsx';
import { SupportBundlePanel } from './support-bundle-panel.tsx';
import { TrustPanels } from './trust-panels.tsx';

const HOUR_MS = 3_600_000;
const HOURS_MAX = 8_760;
const USES_MAX = 1_000;

/** Lists the API tokens and the join tokens, and shows the mesh key and the HTTPS settings. */
export function AccessScreen() {
  const tokens = useList('listTokens', { topics: ['members', 'events'], keyOf: ({ id }) => id });
  return (
    <>
      <SectionHead />
      <div class="column">
        <TokensPanel />
        <ResourceView of={tokens}>
          {(all) => (
            <Panel
              title={t('token.many')}
              isFlush
              actions={
                <IfAllowed permission="token.create">
                  <button type="button" onClick={() => openDialog(() => <NewToken />)}>
                    {t('token.create')}
                  </button>
                </IfAllowed>
              }
            >
              {all.length === 0 ? (
                <Empty title={t('token.none')}>{t('token.noneDescription')}</Empty>
              ) : (
                <Table caption={t('token.many')} columns={tokenColumns()} items={all} keyOf={({ id }) => id} />
              )}
            </Panel>
          )}
        </ResourceView>
        <TrustPanels />
        <SupportBundlePanel />
      </div>
    </>
  );
}

const tokenColumns = (): readonly Column<Token>[] => [
  { label: t('token.one'), cell: ({ id, description }) => <span class="wrap">{description ?? id}</span> },
  {
    label: t('column.state'),
    cell: ({ revoked, expiresAt, usedBy, maxUses }) => {
      if (revoked) return <Status tone="idle">{t('token.revoked')}</Status>;
      if (Date.parse(expiresAt) < nowMs.value) return <Status tone="idle">{t('token.expired')}</Status>;
      if (usedBy.length >= maxUses) return <Status tone="idle">{t('token.usedUp')}</Status>;
      return <Status tone="ok">{t('token.usable')}</Status>;
    },
  },
  { label: t('token.uses'), isNumber: true, cell: ({ usedBy, maxUses }) => `${usedBy.length}/${maxUses}` },
  { label: t('column.created'), cell: ({ createdAt }) => <Age at={createdAt} /> },
  {
    label: t('column.actions'),
    isActions: true,
    cell: ({ id, revoked }) =>
      !revoked && (
        <IfAllowed permission="token.revoke">
          <button type="button" class="danger" onClick={() => openDialog(() => <Revoke id={id} />)}>
            {t('token.revoke')}
          </button>
        </IfAllowed>
      ),
  },
];

async function revoke(id: string): Promise<void> {
  await call('revokeToken', { params: { token: id } });
  refresh('listTokens');
}

const Revoke = ({ id }: { readonly id: string }) => (
  <ActionDialog title={t('token.revokeTitle')} action={t('token.revoke')} isDanger onSubmit={() => revoke(id)}>
    <p>{t('token.revokeDescription')}</p>
  </ActionDialog>
);

/** Creates a join token and shows it once. */
function NewToken() {
  const [hours, setHours] = useState('1');
  const [uses, setUses] = useState('1');
  const [description, setDescription] = useState('');
  const isValid = isCount(hours, HOURS_MAX) && isCount(uses, USES_MAX);
  const onSubmit = async (): Promise<void> => {
    const { token } = await call('createToken', {
      body: {
        expiresInMs: Number(hours) * HOUR_MS,
        maxUses: Number(uses),
        description: description.trim() || undefined,
      },
    });
    refresh('listTokens');
    showSecret(t('token.created'), t('token.createdDescription'), token);
  };
  return (
    <ActionDialog title={t('token.create')} action={t('token.create')} canSubmit={isValid} onSubmit={onSubmit}>
      <TextField
        label={t('token.hours')}
        error={isCount(hours, HOURS_MAX) ? undefined : t('form.wholeNumber', { max: HOURS_MAX })}
        value={hours}
        onText={setHours}
      />
      <TextField
        label={t('token.maxUses')}
        error={isCount(uses, USES_MAX) ? undefined : t('form.wholeNumber', { max: USES_MAX })}
        value={uses}
        onText={setUses}
      />
      <TextField label={t('column.description')} value={description} onText={setDescription} />
    </ActionDialog>
  );
}
