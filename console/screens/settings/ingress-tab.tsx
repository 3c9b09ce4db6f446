import { useState } from 'preact/hooks';
import type { Ingress, IngressHost } from '../../../protocol/schemas/route.ts';
import { call } from '../../api/client.ts';
import { changesOf } from '../../api/edit.ts';
import { eachLine, parseConstraint, writeConstraint } from '../../format/rules.ts';
import type { Tone } from '../../format/tone.ts';
import { linkTo } from '../../store/link.ts';
import { refresh, useItem } from '../../store/resource.ts';
import { detailText, t } from '../../text/text.ts';
import { ActionDialog, openDialog } from '../../ui/dialog.tsx';
import { IfAllowed } from '../../ui/if-allowed.tsx';
import { Labels } from '../../ui/labels.tsx';
import { Facts, Panel } from '../../ui/panel.tsx';
import { ResourceView } from '../../ui/resource-view.tsx';
import { Status } from '../../ui/status.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { TextField } from '../../ui/text-field.tsx';
import { POLL_MS } from '../network/display.ts';

const tones: Readonly<Record<IngressHost['state'], Tone>> = {
  serving: 'ok',
  idle: 'idle',
  starting: 'busy',
  off: 'idle',
  failed: 'bad',
  unreachable: 'warn',
};

/** Shows the ingress settings, and the state of the proxy on each host. */
export function IngressTab() {
  const result = useItem('getIngress', { pollMs: POLL_MS });
  return (
    <ResourceView of={result}>
      {(ingress) => {
        const { domain, selector, hosts } = ingress;
        const rules = <Labels labels={selector.map(writeConstraint)} />;
        return (
          <div class="stack">
            {!hosts.some(({ selected }) => selected) && (
              <p class="note" role="status">
                {t('ingress.noHost')}
              </p>
            )}
            <Panel
              title={t('ingress.settings')}
              actions={
                <IfAllowed permission="ingress.set">
                  <button type="button" onClick={() => openDialog(() => <IngressDialog ingress={ingress} />)}>
                    {t('action.edit')}
                  </button>
                </IfAllowed>
              }
            >
              <Facts
                facts={[
                  [t('ingress.domain'), domain ?? t('ingress.noDomain')],
                  [t('ingress.selector'), selector.length === 0 ? t('ingress.allHosts') : rules],
                ]}
              />
            </Panel>
            <Panel title={t('nav.hosts')} isFlush>
              <Table caption={t('nav.hosts')} columns={columns()} items={hosts} keyOf={({ hostId }) => hostId} />
            </Panel>
          </div>
        );
      }}
    </ResourceView>
  );
}

const columns = (): readonly Column<IngressHost>[] => [
  { label: t('host.one'), cell: ({ hostId, hostName }) => <a href={linkTo(['hosts', hostId])}>{hostName}</a> },
  { label: t('column.address'), cell: ({ address }) => <span class="mono">{address ?? '–'}</span> },
  { label: t('ingress.serves'), cell: ({ selected }) => t(selected ? 'ingress.selected' : 'ingress.notSelected') },
  { label: t('column.state'), cell: ({ state }) => <Status tone={tones[state]}>{t(`ingress.state.${state}`)}</Status> },
  { label: t('ingress.problem'), cell: (host) => <span class="wrap">{detailText(host) || '–'}</span> },
];

function IngressDialog({ ingress }: { readonly ingress: Ingress }) {
  const [domain, setDomain] = useState(ingress.domain ?? '');
  const [rules, setRules] = useState(ingress.selector.map(writeConstraint).join('\n'));
  const selector = eachLine(parseConstraint)(rules);
  return (
    <ActionDialog
      title={t('ingress.settings')}
      action={t('action.save')}
      canSubmit={selector !== undefined}
      onSubmit={async () => {
        const before = { domain: ingress.domain ?? null, selector: ingress.selector };
        await call('setIngress', { body: changesOf(before, { domain: domain.trim() || null, selector }) });
        refresh('getIngress');
      }}
    >
      <TextField
        label={t('ingress.domain')}
        hint={t('ingress.domainHint')}
        placeholder="apps.example.com"
        value={domain}
        onText={setDomain}
      />
      <TextField
        label={t('ingress.selector')}
        hint={t('ingress.selectorHint')}
        error={selector === undefined ? t('form.invalid') : undefined}
        placeholder="role==edge"
        rows={3}
        value={rules}
        onText={setRules}
      />
    </ActionDialog>
  );
}
