import { useState } from 'preact/hooks';
import { parseDurationOrSeconds } from '../../../../protocol/units.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { useClusters, useHosts } from '../../../store/lists.ts';
import { useItem } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import type { MessageKey } from '../../../text/messages.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { QuantityField } from '../../workloads/fields/quantity-field.tsx';

type ImageOperationKind = 'preheat' | 'verify' | 'collect';

const descriptions: Readonly<Record<ImageOperationKind, MessageKey>> = {
  preheat: 'images.preheatDescription',
  verify: 'storage.verifyDescription',
  collect: 'storage.collectDescription',
};

/** Starts an image operation on the selected hosts, then opens that operation. */
export function ImageOperationDialog({ operationKind }: { readonly operationKind: ImageOperationKind }) {
  const [image, setImage] = useState('');
  const [grace, setGrace] = useState('');
  const [where, setWhere] = useState('');
  const [chosen, setChosen] = useState<ReadonlySet<string>>(new Set());
  const { value: clusters = [] } = useClusters();
  const graceMs = parseDurationOrSeconds(grace.trim());
  const isGraceValid = grace.trim() === '' || graceMs !== undefined;
  const hosts = where === 'hosts' ? { hosts: [...chosen] } : {};
  const start = async (): Promise<void> => {
    const [kind, cluster] = where.split(' ');
    const targets = kind === 'cluster' ? { cluster } : hosts;
    const operation = await (operationKind === 'preheat'
      ? call('preheatImage', { body: { image: image.trim(), ...targets } })
      : operationKind === 'verify'
        ? call('verifyImages', { body: hosts })
        : call('collectImages', { body: { ...hosts, graceMs } }));
    goTo(linkTo(['operations', operation.id]));
  };
  return (
    <ActionDialog
      title={t(`storage.${operationKind}`)}
      action={t(`storage.${operationKind}`)}
      canSubmit={
        (operationKind !== 'preheat' || image.trim() !== '') && isGraceValid && (where !== 'hosts' || chosen.size > 0)
      }
      onSubmit={start}
    >
      <p>{t(descriptions[operationKind])}</p>
      {operationKind === 'collect' && <UnusedImages />}
      {operationKind === 'preheat' && (
        <TextField label={t('column.image')} placeholder="127.0.0.1:5000/shop/web:1" value={image} onText={setImage} />
      )}
      {operationKind === 'collect' && (
        <QuantityField
          unit="duration"
          label={t('storage.grace')}
          placeholder="2h"
          error={isGraceValid ? undefined : t('form.invalid')}
          value={grace}
          onText={setGrace}
        />
      )}
      <ChoiceField
        label={t('storage.where')}
        value={where}
        choices={[
          { value: '', label: t('operation.allHosts') },
          { value: 'hosts', label: t('storage.chosen') },
          ...(operationKind === 'preheat'
            ? clusters.map(({ name }) => ({ value: `cluster ${name}`, label: t('storage.cluster', { name }) }))
            : []),
        ]}
        onChoice={setWhere}
      />
      {where === 'hosts' && <Hosts chosen={chosen} onChosen={setChosen} />}
    </ActionDialog>
  );
}

const UNUSED_SHOWN = 10;

function UnusedImages() {
  const { unused = [] } = useItem('getImageStorage', { query: { unused: true }, topics: ['images'] }).value ?? {};
  const names = unused.slice(0, UNUSED_SHOWN).map(({ repository, tag }) => `${repository}:${tag}`);
  if (unused.length > UNUSED_SHOWN) names.push('…');
  return unused.length > 0 ? <p>{t('storage.unused', { count: unused.length, names: names.join(', ') })}</p> : null;
}

interface HostsProps {
  readonly chosen: ReadonlySet<string>;
  readonly onChosen: (chosen: ReadonlySet<string>) => void;
}

function Hosts({ chosen, onChosen }: HostsProps) {
  const { value: hosts = [] } = useHosts();
  return (
    <fieldset class="form-grid">
      <legend>{t('nav.hosts')}</legend>
      {hosts.map(({ id, name }) => (
        <label key={id} class="row check">
          <input
            type="checkbox"
            checked={chosen.has(id)}
            onChange={({ currentTarget }) => {
              const others = [...chosen].filter((one) => one !== id);
              onChosen(new Set(currentTarget.checked ? [...others, id] : others));
            }}
          />
          {name}
        </label>
      ))}
    </fieldset>
  );
}
