import { useState } from 'preact/hooks';
import { LINK_VARIABLE_PATTERN, linkVariables, READ_VARIABLE } from '../../../../protocol/data/link-variables.ts';
import type { Database } from '../../../../protocol/schemas/data/database.ts';
import type { DatabaseLink, LinkResult } from '../../../../protocol/schemas/data/database-link.ts';
import { call } from '../../../api/client.ts';
import { useApps } from '../../../store/lists.ts';
import { refresh } from '../../../store/resource.ts';
import { databaseText } from '../../../text/database-text.ts';
import { t } from '../../../text/text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { MessageText } from '../../../ui/message-text.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { Restarts } from '../../workloads/apps/secret-dialog.tsx';
import { StackAndName } from '../../workloads/fields/common-rows.tsx';
import { nameOf, paramsOf, targetOf } from './display.tsx';

function showResult({ restarts = [], notices }: LinkResult): void {
  refresh('listDatabaseLinks');
  if (restarts.length + notices.length === 0) return;
  openDialog(() => (
    <Restarts title={databaseText('linkChanged')} restarts={restarts}>
      {notices.map((notice) => (
        <p key={notice.detail} class="note wrap">
          <MessageText of={notice} />
        </p>
      ))}
    </Restarts>
  ));
}

interface LinkDialogProps {
  readonly databases: readonly Database[];
  readonly target: string;
  readonly suggestions: readonly string[];
}

export function LinkDialog({ databases, suggestions, ...initial }: LinkDialogProps) {
  const apps = useApps().value ?? [];
  const [chosen, setChosen] = useState('');
  const [target, setTarget] = useState(initial.target);
  const [env, setEnv] = useState('');
  const [isForReads, setForReads] = useState(false);
  const [replace, setReplace] = useState(false);
  const [restart, setRestart] = useState(true);
  const database =
    databases.find((each) => nameOf(each) === chosen) ??
    databases.find(({ stack }) => stack === initial.target) ??
    databases[0];
  if (database === undefined) return null;
  const [, stack, app] = /^([^/]+)(?:\/([^/]+))?$/.exec(target) ?? [];
  const isEnvValid = env === '' || new RegExp(LINK_VARIABLE_PATTERN).test(env);
  const forReads = (database.ha && isForReads) || undefined;
  const link = async () => {
    const body = { stack: stack ?? '', app, env: env || undefined, forReads, replace, restart };
    showResult(await call('linkDatabase', { params: paramsOf(database), body }));
  };
  return (
    <ActionDialog
      title={databaseText('linkTitle')}
      action={databaseText('link')}
      canSubmit={stack !== undefined && isEnvValid}
      onSubmit={link}
    >
      <ChoiceField
        label={databaseText('database')}
        value={nameOf(database)}
        choices={databases.map(nameOf).map((value) => ({ value, label: value }))}
        onChoice={setChosen}
      />
      <StackAndName
        noun={t('app.one')}
        placeholder={databaseText('wholeStack')}
        label={databaseText('target')}
        hint={databaseText('targetHint')}
        known={[...suggestions, ...apps.map(nameOf)]}
        value={target}
        onText={setTarget}
      />
      <TextField
        label={databaseText('variable')}
        placeholder={forReads ? READ_VARIABLE : linkVariables[database.engine]}
        error={isEnvValid ? undefined : databaseText('variableError')}
        value={env}
        onText={setEnv}
      />
      {database.ha && <CheckField label={databaseText('forReads')} isChecked={isForReads} onCheck={setForReads} />}
      <CheckField label={databaseText('replace')} isChecked={replace} onCheck={setReplace} />
      <CheckField label={databaseText('restart')} isChecked={restart} onCheck={setRestart} />
    </ActionDialog>
  );
}

export function UnlinkDialog({ link }: { readonly link: DatabaseLink }) {
  const { database, stack, app, env } = link;
  const [restart, setRestart] = useState(true);
  const unlink = async () =>
    showResult(await call('unlinkDatabase', { params: paramsOf(database), body: { stack, app, env, restart } }));
  return (
    <ActionDialog
      title={`${databaseText('unlink')}: ${nameOf(database)}`}
      action={databaseText('unlink')}
      isDanger
      onSubmit={unlink}
    >
      <p>{databaseText('unlinkHint', { target: targetOf(link), env })}</p>
      <CheckField label={databaseText('restart')} isChecked={restart} onCheck={setRestart} />
    </ActionDialog>
  );
}
