import { dnsZones } from '../../../../protocol/schemas/traffic/dns-zone.ts';
import { call } from '../../../api/client.ts';
import { useHosts } from '../../../store/lists.ts';
import { refresh } from '../../../store/resource.ts';
import { setQuery } from '../../../store/router.ts';
import { dnsText as text } from '../../../text/dns-text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import type { ControlProps } from '../resources/field-controls.tsx';
import { ResourcePanel } from '../resources/resource-panel.tsx';
import { DialogButton } from '../users/parts.tsx';

/** Lists the DNS zones, and shows the records and problems of the one that the URL selects. */
export const DnsPanel = () => (
  <ResourcePanel
    kind={dnsZones}
    badge={
      <span class="row feature-label">
        <FeatureLabel of="public-dns" />
        <FeatureLabel of="cloudflare" subject="Cloudflare" />
      </span>
    }
    controls={{ nameServerHosts: NameServerFields }}
    buttons={({ name }) => (
      <DialogButton label={text('check')}>
        <ActionDialog title={name} action={text('checkNow')} onSubmit={() => check(name)}>
          <p>{text('checkHint')}</p>
        </ActionDialog>
      </DialogButton>
    )}
  />
);

async function check(name: string): Promise<void> {
  await call('checkDnsZone', { params: { name } });
  refresh('listDnsZones');
  setQuery({ [dnsZones.name]: name });
}

/** Chooses hosts, and optionally the name of each in DNS. A host that has been removed stays listed until the user unchecks it. */
function NameServerFields({ draft, onDraft }: ControlProps) {
  const { value: hosts = [] } = useHosts();
  const entries = (draft.nameServerHosts ?? '').split('\n').filter(Boolean);
  const chosen = new Map(entries.map((entry) => [entry.replace(/=.*/, ''), entry.replace(/^[^=]*=?/, '')]));
  const set = (host: string, name: string | undefined) => {
    const kept = entries.filter((entry) => entry.replace(/=.*/, '') !== host);
    const added = name === undefined ? [] : [name === '' ? host : `${host}=${name}`];
    onDraft({ nameServerHosts: [...kept, ...added].sort().join('\n') });
  };
  return (
    <div class="column-tight">
      <strong>{text('nameServers')}</strong>
      <p class="muted small">{text('nameServersHint')}</p>
      {[...new Set([...hosts.map(({ name }) => name), ...chosen.keys()])].map((host) => (
        <div key={host}>
          <CheckField label={host} isChecked={chosen.has(host)} onCheck={(isOn) => set(host, isOn ? '' : undefined)} />
          {chosen.has(host) && (
            <TextField
              label={text('serverName', host)}
              placeholder="nsN.ZONE"
              value={chosen.get(host) ?? ''}
              onText={(name) => set(host, name.trim())}
            />
          )}
        </div>
      ))}
    </div>
  );
}
