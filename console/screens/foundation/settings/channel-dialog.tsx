import { useState } from 'preact/hooks';
import {
  type ChannelField,
  type ChannelFormat,
  channelFormatNames,
  channelFormats,
  detectFormat,
} from '../../../../protocol/channel-formats.ts';
import type { NotificationChannel } from '../../../../protocol/schemas/health/notification.ts';
import { call } from '../../../api/client.ts';
import { me } from '../../../store/permissions.ts';
import { refresh } from '../../../store/resource.ts';
import { type NotificationTextKey, notificationText as text } from '../../../text/notification-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { useTeamChoices } from '../users/parts.tsx';

const priorities = ['1', '2', '3', '4', '5'].map((value) => ({ value, label: value }));
/** The fields that a service calls by a name of its own. */
const labels: { readonly [F in ChannelFormat]?: Partial<Record<ChannelField, NotificationTextKey>> } = {
  telegram: { secret: 'botToken', url: 'botServer' },
  ntfy: { secret: 'accessToken', url: 'topicUrl' },
};
const hints: Partial<Record<ChannelField, NotificationTextKey>> = {
  url: 'secretHint',
  secret: 'secretHint',
  recipients: 'recipientsHint',
  chatId: 'chatIdHint',
};

export const formatLabel = (format: ChannelFormat): string =>
  format === 'email' ? text('email') : channelFormats[format].label;

/** Creates or replaces a channel. It shows the fields of the chosen format. Secrets must be entered again. */
export function ChannelDialog({ channel }: { readonly channel?: NotificationChannel }) {
  const owners = [
    ...(me.value?.role === 'admin' ? [{ value: '', label: text('meshAdmins') }] : []),
    ...useTeamChoices(true),
  ];
  const [name, setName] = useState(channel?.name ?? '');
  const [team = owners[0]?.value ?? '', setTeam] = useState(channel && (channel.team ?? ''));
  const [format, setFormat] = useState<ChannelFormat>(channel?.format ?? 'slack');
  const [draft, setDraft] = useState<Record<ChannelField, string>>({
    url: '',
    secret: '',
    recipients: channel?.recipients?.join(', ') ?? '',
    chatId: channel?.chatId ?? '',
    topicId: String(channel?.topicId ?? ''),
    priority: String(channel?.priority ?? 4),
  });
  const { required, optional = [] } = channelFormats[format];
  const fields = [...required, ...optional];
  const given = (field: ChannelField) => (fields.includes(field) && draft[field].trim()) || undefined;
  const numberOf = (field: ChannelField) => (given(field) === undefined ? undefined : Number(given(field)));
  const isTopicInvalid = !/^\d*$/.test(given('topicId') ?? '');

  const set = (field: ChannelField) => (value: string) => {
    setDraft((before) => ({ ...before, [field]: value }));
    const detected = field === 'url' ? detectFormat({ url: value.trim() }) : 'json';
    if (detected !== 'json') setFormat(detected);
  };
  const submit = async () => {
    const body = {
      format,
      url: given('url'),
      secret: given('secret'),
      recipients: given('recipients')?.match(/[^\s,;，]+/g) ?? undefined,
      chatId: given('chatId'),
      topicId: numberOf('topicId'),
      priority: numberOf('priority'),
    };
    await call('putNotificationChannel', { params: { channel: name }, query: { team: team || undefined }, body });
    refresh('listNotificationChannels');
  };
  return (
    <ActionDialog
      title={channel?.name ?? text('add')}
      action={t('action.save')}
      canSubmit={name !== '' && required.every(given) && !isTopicInvalid}
      onSubmit={submit}
    >
      {channel !== undefined && format !== 'email' && <p>{text('editHint')}</p>}
      {channel === undefined && (
        <TextField label={t('form.name')} hint={text('nameHint')} value={name} onText={setName} />
      )}
      {channel === undefined && owners.some(({ value }) => value !== '') && (
        <ChoiceField label={text('owner')} value={team} choices={owners} onChoice={setTeam} />
      )}
      <ChoiceField
        label={text('format')}
        value={format}
        choices={channelFormatNames.map((value) => ({ value, label: formatLabel(value) }))}
        onChoice={(value) => setFormat(value as ChannelFormat)}
      />
      {fields.map((field) => {
        const props = { label: text(labels[format]?.[field] ?? field), value: draft[field] };
        if (field === 'priority')
          return <ChoiceField key={field} {...props} choices={priorities} onChoice={set(field)} />;
        const hint = [optional.includes(field) ? ('optional' as const) : undefined, hints[field]];
        return (
          <TextField
            key={field}
            {...props}
            hint={hint.flatMap((key) => (key === undefined ? [] : text(key))).join(' ')}
            error={field === 'topicId' && isTopicInvalid ? t('form.invalid') : undefined}
            isSecret={field === 'url' || field === 'secret'}
            onText={set(field)}
          />
        );
      })}
    </ActionDialog>
  );
}
