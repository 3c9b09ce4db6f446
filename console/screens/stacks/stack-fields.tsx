import { isName } from '../../../protocol/names.ts';
import { linkTo } from '../../store/link.ts';
import { useGroups } from '../../store/lists.ts';
import { buildText } from '../../text/build-text.ts';
import { sourceText } from '../../text/source-text.ts';
import { stackText } from '../../text/stack-text.ts';
import { t } from '../../text/text.ts';
import { CheckField } from '../../ui/check-field.tsx';
import { Panel } from '../../ui/panel.tsx';
import { TextField } from '../../ui/text-field.tsx';
import { suggestName, withUrl } from './git/git-draft.ts';
import { BranchFields } from './git/git-fields.tsx';
import { MissingVariables } from './source/missing-variables.tsx';
import {
  type DraftFile,
  type DraftProps,
  hasValidPath,
  isFromGit,
  isOptionalDuration,
  isOverrideFile,
} from './stack-draft.ts';
import { type Upload, UploadField } from './upload-field.tsx';

const EXAMPLE = 'services:\n  web:\n    image: nginx\n    ports:\n      - "8080:80"';

interface SourceFieldsProps extends DraftProps {
  readonly isNew: boolean;
  /** Whether a stack with the form's name exists. */
  readonly isTaken: boolean;
  /** The variables that have no value in the latest plan. */
  readonly missing: readonly string[];
}

/** Edits the name, the repository or the main Compose file, the variables and the routes. */
export function SourceFields({ isNew, isTaken, missing, ...props }: SourceFieldsProps) {
  const { draft, onChange } = props;
  const { name, git, values, stored } = draft;
  const taken = useGroups().value?.map((group) => group.name) ?? [];
  const setUrl = (url: string): void => {
    const isSuggested = isNew && (name === '' || name === suggestName(git.url, taken));
    onChange({ git: withUrl(git, url), name: isSuggested ? suggestName(url, taken) : name });
  };
  const kept = stored.source?.variables.flatMap((each) => (each.origin === 'unset' ? [] : each.name)) ?? [];
  return (
    <Panel title={stackText('one')}>
      <div class="stack">
        <TextField
          label={buildText('git')}
          hint={sourceText(isFromGit(draft) ? 'urlHint' : 'noUrlHint')}
          placeholder="https://git.example.com/team/shop.git"
          value={git.url}
          onText={(text) => setUrl(text.trim())}
        />
        <TextField
          label={t('form.name')}
          error={name === '' || isName(name) ? undefined : t('deploy.nameError')}
          isReadOnly={!isNew}
          value={name}
          onText={(text) => onChange({ name: text })}
        />
        {isNew && isTaken && (
          <p class="note">
            {sourceText('nameTaken')} <a href={linkTo(['deploy-stack', name])}>{buildText('edit', { name })}</a>
          </p>
        )}
        {isFromGit(draft) ? <BranchFields {...props} /> : <ComposeFields {...props} />}
        <MissingVariables
          names={missing}
          values={values}
          canUnset={isTaken}
          onChange={(next) => onChange({ values: next })}
        />
        <TextField
          label={stackText('variables')}
          hint={
            kept.length === 0 ? stackText('variablesHint') : sourceText('variablesKept', { names: kept.join(', ') })
          }
          rows={3}
          value={draft.variables}
          onText={(variables) => onChange({ variables })}
        />
        <TextField
          label={stackText('routes')}
          hint={stackText('routesHint')}
          placeholder="web=shop.example.com:80"
          rows={2}
          value={draft.routes}
          onText={(routes) => onChange({ routes })}
        />
      </div>
    </Panel>
  );
}

function ComposeFields({ draft, onChange }: DraftProps) {
  // Relative paths start at the Compose file, so an upload takes the place of the stored one.
  const isStored = draft.stored.source?.files.some(({ path }) => path === draft.composePath);
  return (
    <>
      <TextField
        label={stackText('compose')}
        hint={stackText('composeHint')}
        rows={14}
        placeholder={EXAMPLE}
        value={draft.compose}
        onText={(compose) => onChange({ compose })}
      />
      <UploadField
        label={stackText('upload')}
        onUpload={([file]) =>
          file && onChange({ composePath: isStored ? draft.composePath : file.name, compose: file.text })
        }
      />
    </>
  );
}

/** Edits the other files. The content of an upload is not shown, because it may be secret. */
export function FileFields({ draft, onChange }: DraftProps) {
  const { files } = draft;
  const change = (file: DraftFile, to: Partial<DraftFile>): void =>
    onChange({ files: files.map((one) => (one === file ? { ...one, ...to } : one)) });
  const add = (uploads: readonly Upload[]): void => {
    const added = uploads.map(({ name, text }) => ({
      uploadName: name,
      path: name,
      text,
      isMerged: isOverrideFile(name),
    }));
    onChange({ files: [...files, ...added] });
  };
  return (
    <Panel title={stackText('files')}>
      <div class="stack">
        {files.map((file, index) => (
          <div key={index} class="stack-tight">
            {file.uploadName === undefined ? (
              <StoredFileField file={file} onText={(text) => change(file, { text })} />
            ) : (
              <TextField
                label={stackText('path', { name: file.uploadName })}
                hint={stackText('pathHint')}
                error={hasValidPath(draft, file) ? undefined : stackText('pathError')}
                value={file.path}
                onText={(path) => change(file, { path })}
              />
            )}
            <div class="row">
              <button type="button" onClick={() => onChange({ files: files.filter((one) => one !== file) })}>
                {t('deploy.fileRemove')}
              </button>
              {/\.ya?ml$/.test(file.path) && (
                <CheckField
                  label={stackText('merge')}
                  isChecked={file.isMerged}
                  onCheck={(isMerged) => change(file, { isMerged })}
                />
              )}
            </div>
          </div>
        ))}
        <UploadField label={stackText('addFiles')} hint={stackText('filesHint')} isMultiple onUpload={add} />
      </div>
    </Panel>
  );
}

const StoredFileField = ({
  file: { path, text },
  onText,
}: {
  readonly file: DraftFile;
  readonly onText: (text: string) => void;
}) =>
  text === undefined ? (
    <p class="wrap">
      <code>{path}</code> <span class="muted small">{sourceText('fileKept')}</span>
    </p>
  ) : (
    <TextField label={path} rows={5} value={text} onText={onText} />
  );

/** Edits the profiles and the options of the request. */
export function OptionFields({ draft, onChange }: DraftProps) {
  const options = (['rollback', 'prune', 'autoPorts', 'pull'] as const).filter(
    (each) => each !== 'prune' || !isFromGit(draft),
  );
  return (
    <Panel title={stackText('options')}>
      <div class="form-grid">
        <TextField
          label={stackText('profiles')}
          hint={stackText('profilesHint')}
          value={draft.profiles}
          onText={(profiles) => onChange({ profiles })}
        />
        <TextField
          label={stackText('ttl')}
          hint={stackText('ttlHint')}
          error={isOptionalDuration(draft.ttl) ? undefined : t('form.invalid')}
          value={draft.ttl}
          onText={(ttl) => onChange({ ttl })}
        />
        <TextField
          label={stackText('healthyDeadline')}
          hint={stackText('healthyDeadlineHint')}
          placeholder="5m"
          error={isOptionalDuration(draft.healthyDeadline) ? undefined : t('form.invalid')}
          value={draft.healthyDeadline}
          onText={(healthyDeadline) => onChange({ healthyDeadline })}
        />
        <TextField
          label={stackText('overwrite')}
          hint={stackText('overwriteHint')}
          placeholder="./config"
          rows={2}
          isWide
          value={draft.overwrite}
          onText={(overwrite) => onChange({ overwrite })}
        />
        <div class="whole stack-tight">
          {options.map((option) => (
            <CheckField
              key={option}
              label={stackText(option)}
              isChecked={draft.options[option]}
              onCheck={(isChecked) => onChange({ options: { ...draft.options, [option]: isChecked } })}
            />
          ))}
        </div>
      </div>
    </Panel>
  );
}
