import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { isName, isSecretName } from '../../../../protocol/foundation/names.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { Secret, SecretChange, SecretRestart } from '../../../../protocol/schemas/workloads/secret.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { questionOf } from '../../../api/approval-question.ts';
import { call } from '../../../api/client.ts';
import { problemOf } from '../../../api/problem.ts';
import { linkTo } from '../../../store/link.ts';
import type { AppName } from '../../../store/lists.ts';
import { refresh } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog, closeDialog, openDialog } from '../../../ui/dialog.tsx';
import { FileField } from '../../../ui/file-field.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';

interface SecretDialogProps {
  readonly stack: string;
  readonly secret?: Secret;
  /** With it, the stack cannot be changed. */
  readonly onCreated?: (name: string) => void;
}

/** Creates a secret, or gives `secret` a new value: typed text, a file, or the value of an earlier version. */
export function SecretDialog({ secret, onCreated, ...initial }: SecretDialogProps) {
  const [stack, setStack] = useState(initial.stack);
  const [name, setName] = useState(secret?.name ?? '');
  /** `text`, `file` or the number of a version. */
  const [source, setSource] = useState('text');
  const [text, setText] = useState('');
  const [file, setFile] = useState<File>();
  const [restart, setRestart] = useState('no');
  const isTooLarge = file !== undefined && file.size > limits.secretBytes;
  const hasValue = source === 'file' ? file !== undefined && !isTooLarge : source !== 'text' || text !== '';

  const readValue = async (): Promise<SecretChange> => {
    if (source === 'text') return { value: text };
    if (source !== 'file' || file === undefined) return { fromVersion: Number(source) };
    const bytes = new Uint8Array(await file.arrayBuffer());
    return { valueBase64: btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')) };
  };
  const onSubmit = async (): Promise<void> => {
    const body = { ...(await readValue()), restart: restart === 'yes' };
    const { restarts = [] } = await call('setSecret', { params: { stack, secret: name }, body });
    refresh('listSecrets');
    onCreated?.(name);
    if (restarts.length > 0) openDialog(() => <Restarts title={t('secret.saved')} restarts={restarts} />);
  };

  return (
    <ActionDialog
      title={secret === undefined ? t('secret.create') : t('secret.editTitle', { name })}
      action={t('action.save')}
      canSubmit={isName(stack) && isSecretName(name) && hasValue}
      onSubmit={onSubmit}
    >
      {secret === undefined && (
        <>
          <TextField
            label={t('deploy.stack')}
            error={stack === '' || isName(stack) ? undefined : t('deploy.nameError')}
            isReadOnly={onCreated !== undefined}
            value={stack}
            onText={setStack}
          />
          <TextField
            label={t('form.name')}
            error={name === '' || isSecretName(name) ? undefined : t('secret.nameError')}
            value={name}
            onText={setName}
          />
        </>
      )}
      <ChoiceField label={t('secret.source')} value={source} choices={sourcesOf(secret)} onChoice={setSource} />
      {source === 'text' && (
        <TextField label={t('secret.value')} hint={t('secret.valueHint')} isSecret value={text} onText={setText} />
      )}
      {source === 'file' && (
        <FileField
          label={t('secret.file')}
          error={isTooLarge ? t('secret.tooLarge', { max: formatBytes(limits.secretBytes) }) : undefined}
          onFile={setFile}
        />
      )}
      {secret !== undefined && secret.apps.length > 0 && (
        <ChoiceField
          label={t('secret.usedBy')}
          hint={secret.apps.join(', ')}
          value={restart}
          choices={[
            { value: 'no', label: t('secret.restartLater') },
            { value: 'yes', label: t('secret.restartNow') },
          ]}
          onChoice={setRestart}
        />
      )}
    </ActionDialog>
  );
}

const sourcesOf = (secret: Secret | undefined) => [
  { value: 'text', label: t('secret.text') },
  { value: 'file', label: t('secret.file') },
  ...(secret?.versions ?? [])
    .slice(1)
    .map(({ number }) => ({ value: String(number), label: t('secret.earlier', { version: number }) })),
];

interface RestartsProps {
  readonly title: string;
  readonly restarts: readonly SecretRestart[];
  readonly children?: ComponentChildren;
}

/** The request has succeeded without this restart, so nobody was asked for its approval. A restart of its own asks. */
function Restart({ first }: { readonly first: SecretRestart }) {
  const { app, cluster } = first;
  const [{ operationId = '', problem }, setResult] = useState(first);
  const stack = first.problem && questionOf(first.problem, [])?.stack;
  if (problem === undefined)
    return <a href={linkTo(['operations', operationId])}>{t('secret.restarting', { app, cluster })}</a>;
  const restart = (params: AppName) =>
    call('restartApp', { params, body: { cluster } }).then(
      ({ id }) => setResult({ app, cluster, operationId: id }),
      (error: unknown) => setResult({ app, cluster, problem: problemOf(error) }),
    );
  return (
    <>
      <p>{t('secret.notRestarted', { app, cluster })}</p>
      <ProblemBox problem={problem}>
        {stack !== undefined && (
          <button type="button" onClick={() => void restart({ stack, app })}>
            {t('kind.restart')}
          </button>
        )}
      </ProblemBox>
    </>
  );
}

/** Links to the restart of each app, or says why it was refused. */
export const Restarts = ({ title, restarts, children }: RestartsProps) => (
  <form onSubmit={(event) => event.preventDefault()}>
    <h2 id="dialog-title">{title}</h2>
    {children}
    {restarts.map((restart) => (
      <div key={`${restart.app} ${restart.cluster}`}>
        <Restart first={restart} />
      </div>
    ))}
    <footer>
      <button type="button" class="primary" onClick={closeDialog}>
        {t('action.close')}
      </button>
    </footer>
  </form>
);
