import { useState } from 'preact/hooks';
import type { Snapshot, SnapshotSchedule } from '../../../../protocol/schemas/storage/snapshot.ts';
import { splitCommand } from '../../../../protocol/split-command.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { refresh } from '../../../store/resource.ts';
import { goTo } from '../../../store/router.ts';
import { language, t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { HostField } from './volume-fields.tsx';

type Params = Pick<Snapshot, 'stack' | 'volume'>;

const quote = (arg: string) => (/^[^\s"'\\]+$/.test(arg) ? arg : `"${arg.replace(/["\\]/g, '\\$&')}"`);
const timeOf = ({ createdAt }: Snapshot) => new Date(createdAt).toLocaleString(language.value);

/** Returns the form fields that make the data consistent, and their part of the request. */
function usePreparation(current?: SnapshotSchedule) {
  const [stop, setStop] = useState(current?.stop === true);
  const [live, setLive] = useState(current?.live === true);
  const [text, setText] = useState(current?.exec?.map(quote).join(' ') ?? '');
  const exec = splitCommand(text);
  const fields = (
    <>
      <p>{t('snapshot.consistency')}</p>
      <CheckField label={t('snapshot.stop')} isChecked={stop} onCheck={setStop} />
      {!stop && <CheckField label={t('snapshot.live')} isChecked={live} onCheck={setLive} />}
      <TextField
        label={t('snapshot.exec')}
        value={text}
        onText={setText}
        error={exec ? undefined : t('form.invalid')}
      />
    </>
  );
  return {
    fields,
    isValid: exec !== undefined,
    body: { stop, live: (live && !stop) || undefined, exec: exec?.length ? exec : undefined },
  };
}

export function SnapshotDialog({ params }: { readonly params: Params }) {
  const { fields, isValid, body } = usePreparation();
  const onSubmit = async () => goTo(linkTo(['operations', (await call('createSnapshot', { params, body })).id]));
  return (
    <ActionDialog
      title={`${params.stack}/${params.volume}`}
      action={t('snapshot.create')}
      canSubmit={isValid}
      onSubmit={onSubmit}
    >
      {fields}
    </ActionDialog>
  );
}

export function ScheduleDialog({
  params,
  current,
}: {
  readonly params: Params;
  readonly current: SnapshotSchedule | undefined;
}) {
  const { fields, isValid, body } = usePreparation(current);
  const [expression, setExpression] = useState(current?.schedule.expression ?? '@daily');
  const [timeZone, setTimeZone] = useState(current?.schedule.timeZone ?? '');
  const [keep, setKeep] = useState(String(current?.keep ?? 7));
  const onSubmit = async (): Promise<void> => {
    const schedule = { expression, timeZone: timeZone || undefined };
    if (expression.trim() !== '')
      await call('setSnapshotSchedule', { params, body: { ...body, schedule, keep: Number(keep) } });
    else if (current !== undefined) await call('deleteSnapshotSchedule', { params });
    refresh('listSnapshotSchedules');
  };
  return (
    <ActionDialog
      title={`${params.stack}/${params.volume}`}
      action={t('action.save')}
      canSubmit={isValid && /^[1-9]\d*$/.test(keep)}
      onSubmit={onSubmit}
    >
      <TextField
        label={t('snapshot.schedule')}
        hint={t('snapshot.scheduleHint')}
        value={expression}
        onText={setExpression}
      />
      <TextField label={t('snapshot.timeZone')} placeholder="UTC" value={timeZone} onText={setTimeZone} />
      <TextField label={t('snapshot.keep')} value={keep} onText={setKeep} />
      {fields}
    </ActionDialog>
  );
}

export function RestoreDialog({ snapshot }: { readonly snapshot: Snapshot }) {
  const { stack, volume } = snapshot;
  const [to, setTo] = useState('');
  const onSubmit = async (): Promise<void> => {
    const { id } = await call('restoreSnapshot', {
      params: { stack, volume },
      body: { snapshot: snapshot.id, to: to || undefined },
    });
    goTo(linkTo(['operations', id]));
  };
  return (
    <ConfirmDialog
      title={`${stack}/${volume}`}
      action={t('snapshot.restore')}
      description={t('snapshot.restoreDescription', { time: timeOf(snapshot) })}
      name={volume}
      onSubmit={onSubmit}
    >
      <HostField value={to} onChoice={setTo} />
    </ConfirmDialog>
  );
}

export function DeleteDialog({ snapshot }: { readonly snapshot: Snapshot }) {
  const onSubmit = async (): Promise<void> => {
    await call('deleteSnapshot', { params: { stack: snapshot.stack, snapshot: snapshot.id } });
    refresh('listSnapshots');
  };
  return (
    <ConfirmDialog
      title={snapshot.id}
      action={t('snapshot.delete')}
      description={t('snapshot.deleteDescription', { time: timeOf(snapshot) })}
      name={snapshot.volume}
      onSubmit={onSubmit}
    />
  );
}
