import { specOf } from '../../../../protocol/stacks/build-settings.ts';
import { call } from '../../../api/client.ts';
import { useApps, useStacks } from '../../../store/lists.ts';
import { useList } from '../../../store/resource.ts';
import { buildText } from '../../../text/build-text.ts';
import { t } from '../../../text/text.ts';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { Panel } from '../../../ui/panel.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { PairRows, SecretNames } from '../../workloads/fields/common-rows.tsx';
import { type Draft, type DraftErrors, tokenSecretName } from './definition-draft.ts';
import { DockerfileEditor } from './dockerfile-editor.tsx';
import { FollowFields, GitLoginFields } from './git-source-fields.tsx';

interface Form {
  readonly draft: Draft;
  readonly errors: DraftErrors;
  readonly onChange: (change: Partial<Draft>) => void;
}

type Props = { readonly form: Form };
type TextName = { [K in keyof Draft]: string extends Draft[K] ? K : never }[keyof Draft];

/** Connects a text field to a value of the draft. Only scripts may have surrounding spaces. */
const bind = ({ draft, errors, onChange }: Form, name: Exclude<TextName, 'token'>) => ({
  label: name === 'definition' ? t('form.name') : buildText(name),
  value: draft[name],
  error: errors[name],
  onText: (text: string) => onChange({ [name]: name.endsWith('Script') ? text : text.trim() }),
});

const namesIn = (stack: string, items: readonly { readonly stack: string; readonly name: string }[] = []) =>
  items.filter((item) => item.stack === stack).map(({ name }) => name);

export function SourceFields({ form, isNew }: Props & { readonly isNew: boolean }) {
  const { draft, onChange } = form;
  const stacks = useStacks().value ?? [];
  return (
    <Panel title={buildText('source')}>
      <div class="form-grid">
        {isNew && <TextField {...bind(form, 'stack')} suggestions={stacks.map(({ name }) => name)} />}
        {isNew && <TextField {...bind(form, 'definition')} />}
        <TextField
          {...bind(form, 'git')}
          hint={buildText('gitHint')}
          placeholder="https://git.example.com/shop/web.git"
          isWide
        />
        <GitLoginFields
          stack={draft.stack}
          login={draft}
          errors={form.errors}
          tokenSecret={tokenSecretName(draft)}
          onChange={onChange}
        />
        <FollowFields {...form} />
      </div>
    </Panel>
  );
}

export function RecipeFields({ form }: Props) {
  const { draft, onChange } = form;
  const bases = useList('listRepositories', { query: { base: true }, topics: ['images'], keyOf: ({ name }) => name });
  const isEdited = draft.recipe !== 'script' && draft.dockerfileInline !== '';
  const hint = (name: 'baseImage' | 'buildScript' | 'startScript') =>
    buildText(draft.recipe === 'detect' ? 'detectedHint' : `${name}Hint`);
  const methods = (['dockerfile', 'detect', 'script'] as const).map((recipe) => (
    <button key={recipe} type="button" aria-pressed={draft.recipe === recipe} onClick={() => onChange({ recipe })}>
      {buildText(`recipe.${recipe}`)}
    </button>
  ));
  return (
    <Panel title={buildText('recipe')} actions={<div class="segments">{methods}</div>}>
      <div class="form-grid">
        {draft.recipe !== 'dockerfile' ? (
          <fieldset class="contents" disabled={isEdited}>
            <TextField
              {...bind(form, 'baseImage')}
              hint={hint('baseImage')}
              suggestions={(bases.value ?? []).flatMap(({ baseImages = [] }) => baseImages)}
              isWide
            />
            <TextField
              {...bind(form, 'buildScript')}
              hint={hint('buildScript')}
              placeholder={draft.recipe === 'script' ? 'npm ci\nnpm run build' : ''}
              rows={4}
              isWide
            />
            <TextField
              {...bind(form, 'startScript')}
              hint={hint('startScript')}
              placeholder="exec node server.js"
              rows={2}
              isWide
            />
          </fieldset>
        ) : (
          <>
            <TextField
              {...bind(form, 'dockerfile')}
              hint={buildText('dockerfileHint')}
              isReadOnly={isEdited}
              placeholder="Dockerfile"
            />
            <TextField {...bind(form, 'target')} />
          </>
        )}
        <TextField {...bind(form, 'contextDir')} placeholder="." />
        {draft.recipe !== 'script' && <GeneratedDockerfile form={form} />}
      </div>
    </Panel>
  );
}

function GeneratedDockerfile({ form: { draft, errors, onChange } }: Props) {
  const { stack, dockerfileInline } = draft;
  const { git, recipe } = specOf({ ...draft, dockerfileInline: '' });
  if (dockerfileInline === '' && (stack === '' || git.url === '')) return null;
  if (dockerfileInline === '' && draft.auth !== 'none' && draft.authSecret === '')
    return <p class="note whole">{buildText('saveLoginFirst')}</p>;
  return (
    <DockerfileEditor
      key={JSON.stringify([git, recipe])}
      generated={async () => (await call('detectBuild', { params: { stack }, body: { git, recipe } })).dockerfile}
      value={dockerfileInline}
      error={errors.dockerfileInline}
      onText={(text) => onChange({ dockerfileInline: text })}
    />
  );
}

const LISTS = ['buildArg', 'secret'] as const;

export function OptionalFields({ form }: Props) {
  const { draft, errors, onChange } = form;
  const listed = LISTS.flatMap((name) => draft[name]).flatMap((line) => line.split('=')[0] || []);
  const list = (name: (typeof LISTS)[number]) => ({
    label: buildText(name),
    hint: buildText(`${name}Hint`),
    error: errors[name],
    value: draft[name].join('\n'),
    onText: (text: string) => onChange({ [name]: text.split('\n') }),
  });
  return (
    <Collapsible
      title={buildText('advanced')}
      summary={listed.join(', ')}
      hasError={LISTS.some((name) => name in errors)}
    >
      <div class="form-grid">
        <PairRows {...list('buildArg')} />
        <SecretNames {...list('secret')} stack={draft.stack} />
      </div>
    </Collapsible>
  );
}

export function AutomationFields({ form }: Props) {
  const { draft, onChange } = form;
  const apps = namesIn(draft.stack, useApps().value);
  // An empty field at the end adds the next app.
  const targets = [...draft.deploy.slice(0, draft.deploy.findLastIndex(Boolean) + 1), ''];
  return (
    <Panel title={buildText('automation')}>
      <div class="column">
        <TextField
          {...bind(form, 'repository')}
          hint={buildText('repositoryHint')}
          placeholder={`${draft.stack || 'STACK'}/${draft.definition || 'NAME'}`}
        />
        {targets.map((app, index) => (
          <TextField
            key={index}
            label={buildText(index === 0 ? 'deploy' : 'deployAlso')}
            {...(index === 0 && { hint: buildText('deployHint'), error: form.errors.deploy })}
            value={app}
            onText={(text) => onChange({ deploy: targets.with(index, text.trim()) })}
            suggestions={apps}
          />
        ))}
        {draft.deploy.some(Boolean) && (
          <div class="form-grid">
            <TextField {...bind(form, 'canary')} hint={t('deploy.canaryHint')} />
            {draft.canary + draft.canaryWeight !== '' && <TextField {...bind(form, 'canaryWeight')} />}
            <TextField {...bind(form, 'deployCluster')} hint={buildText('deployClusterHint')} />
          </div>
        )}
      </div>
    </Panel>
  );
}
