import { useState } from 'preact/hooks';
import type { Member } from '../../../../protocol/schemas/foundation/host.ts';
import { call } from '../../../api/client.ts';
import type { Tone } from '../../../format/tone.ts';
import { useHosts } from '../../../store/lists.ts';
import { useList } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { Age } from '../../../ui/age.tsx';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { Status } from '../../../ui/status.tsx';
import { type Column, Table } from '../../../ui/table.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { LostVolumes } from '../../storage/volumes/related-volumes.tsx';
import { LostNameServers } from './lost-name-servers.tsx';

const useMembers = () => useList('listMembers', { topics: ['members', 'hosts'], keyOf: ({ hostId }) => hostId });

/** Lists the members that the list of hosts lacks, such as evicted ones. */
export function FormerMembersPanel() {
  const { value: hosts } = useHosts();
  const listed = new Set(hosts?.map(({ id }) => id));
  const others = useMembers().value?.filter(({ hostId }) => !listed.has(hostId)) ?? [];
  if (hosts === undefined || others.length === 0) return null;
  return (
    <Panel title={t('member.former')} isFlush>
      <Table caption={t('member.former')} columns={memberColumns()} items={others} keyOf={({ hostId }) => hostId} />
    </Panel>
  );
}

/** Shows when and with which token a host joined, and lets an admin evict it. */
export function MembershipPanel({ id }: { readonly id: string }) {
  const member = useMembers().value?.find(({ hostId }) => hostId === id);
  if (member === undefined) return null;
  return (
    <Panel title={t('member.membership')} actions={<EvictButton member={member} />}>
      <Facts
        facts={[
          [t('member.joined'), <Age key="at" at={member.joinedAt} />],
          [t('member.with'), <code key="with">{member.joinedWith}</code>],
        ]}
      />
    </Panel>
  );
}

const EvictButton = ({ member }: { readonly member: Member }) =>
  member.status === 'evicted' ? null : (
    <IfAllowed permission="member.evict">
      <button type="button" class="danger" onClick={() => openDialog(() => <Evict member={member} />)}>
        {t('member.evict')}
      </button>
    </IfAllowed>
  );

const memberTones: Readonly<Record<Member['status'], Tone>> = {
  alive: 'ok',
  suspect: 'warn',
  dead: 'bad',
  left: 'idle',
  evicted: 'idle',
};

const memberColumns = (): readonly Column<Member>[] => [
  { label: t('host.one'), cell: ({ name }) => name },
  {
    label: t('column.state'),
    cell: ({ status }) => <Status tone={memberTones[status]}>{t(`member.${status}`)}</Status>,
  },
  { label: t('member.joined'), cell: ({ joinedAt }) => <Age at={joinedAt} /> },
  { label: t('member.with'), cell: ({ joinedWith }) => <code>{joinedWith}</code> },
  {
    label: t('column.actions'),
    isActions: true,
    cell: (member) => <EvictButton member={member} />,
  },
];

/** Eviction is permanent, so the user must type the host's name. */
function Evict({ member: { hostId, name } }: { readonly member: Member }) {
  const [reason, setReason] = useState('');
  const [typed, setTyped] = useState('');
  const [isForced, setIsForced] = useState(false);
  const query = isForced ? { force: true } : {};
  return (
    <ActionDialog
      title={t('member.evictTitle', { name })}
      action={t('member.evict')}
      isDanger
      canSubmit={typed === name}
      onSubmit={() => call('removeHost', { params: { host: hostId }, query, body: { reason: reason.trim() } })}
    >
      <LostVolumes host={hostId} />
      <LostNameServers host={hostId} />
      <p>{t('member.evictDescription')}</p>
      <TextField label={t('member.evictReason')} value={reason} onText={setReason} />
      <CheckField label={t('host.removeForce')} isChecked={isForced} onCheck={setIsForced} />
      <TextField label={t('form.typeName', { name })} value={typed} onText={setTyped} />
    </ActionDialog>
  );
}
