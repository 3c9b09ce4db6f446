import { SETTING_EXAMPLES } from '../../../../../protocol/build-settings.ts';
import type { GitStackPlan } from '../../../../../protocol/schemas/stacks/git-stack-requests.ts';
import { buildText } from '../../../../text/build-text.ts';
import { sourceText } from '../../../../text/source-text.ts';
import { t } from '../../../../text/text.ts';
import { CheckField } from '../../../../ui/check-field.tsx';
import { Panel } from '../../../../ui/panel.tsx';
import { TextField } from '../../../../ui/text-field.tsx';
import { QuantityField } from '../../../workloads/fields/quantity-field.tsx';
import { ListField } from '../../../workloads/fields/rows.tsx';
import { CopyField } from '../../builds/copy-field.tsx';
import { DockerfileEditor } from '../../builds/dockerfile-editor.tsx';
import { GitLoginFields } from '../../builds/git-login-fields.tsx';
import type { DraftProps } from '../stack-draft.ts';
import { type GitDraft, tokenSecretName, unreadableFields } from './git-draft.ts';

const changeGit = ({ draft, onChange }: DraftProps, change: Partial<GitDraft>) =>
  onChange({ git: { ...draft.git, ...change } });

const bind = (props: DraftProps, name: 'branch' | 'poll' | 'buildMemory' | 'buildCluster') => ({
  value: props.draft.git[name],
  error: unreadableFields(props.draft.git).includes(name) ? t('form.invalid') : undefined,
  onText: (text: string) => changeGit(props, { [name]: text.trim() }),
});

/** Edits the login. */
export function LoginFields(props: DraftProps) {
  const { name, git, stored } = props.draft;
  const auth = stored.settings?.auth;
  const key = auth?.type === 'deploy-key' && auth.secret === git.authSecret ? auth.publicKey : undefined;
  return (
    <>
      <div class="form-grid">
        <GitLoginFields
          stack={name}
          login={git}
          tokenSecret={tokenSecretName(stored.settings)}
          onChange={(change) => changeGit(props, change)}
        />
      </div>
      {key !== undefined && <CopyField label={buildText('keyHint')} value={key} />}
    </>
  );
}

/** Edits the settings of a repository that most stacks leave alone. */
export function RepositoryFields(props: DraftProps) {
  const { git } = props.draft;
  return (
    <div class="form-grid">
      <TextField {...bind(props, 'branch')} label={buildText('branch')} placeholder={sourceText('defaultBranch')} />
      <QuantityField
        unit="duration"
        {...bind(props, 'poll')}
        label={buildText('poll')}
        hint={sourceText('pollHint')}
        placeholder={SETTING_EXAMPLES.poll}
      />
      <QuantityField
        unit="size"
        {...bind(props, 'buildMemory')}
        label={sourceText('buildMemory')}
        placeholder={SETTING_EXAMPLES.memory}
      />
      <TextField {...bind(props, 'buildCluster')} label={sourceText('buildCluster')} placeholder="default" />
      <ListField
        label={sourceText('composeFiles')}
        hint={sourceText('composeFilesHint')}
        placeholder="compose.yaml"
        value={git.composeFiles}
        onText={(composeFiles) => changeGit(props, { composeFiles })}
      />
      <div class="whole">
        <CheckField
          label={buildText('submodules')}
          isChecked={git.submodules}
          onCheck={(submodules) => changeGit(props, { submodules })}
        />
      </div>
    </div>
  );
}

/** Shows the files that Shoal generates because the repository lacks them, and the user's versions of them. */
export function GeneratedFields({ plan, ...props }: DraftProps & { readonly plan: GitStackPlan | undefined }) {
  const { compose, dockerfiles } = props.draft.git;
  const generated = new Map(Object.keys(dockerfiles).map((service) => [service, '']));
  for (const { services, generatedDockerfile } of plan?.builds ?? []) {
    const service = services.find((each) => generated.has(each)) ?? services[0];
    if (service !== undefined && generatedDockerfile !== undefined) generated.set(service, generatedDockerfile);
  }
  const hasCompose = compose !== '' || plan?.generatedCompose !== undefined;
  if (!hasCompose && generated.size === 0) return null;
  return (
    <Panel title={sourceText('generated')}>
      <div class="column">
        <p class="muted">{sourceText('generatedHint')}</p>
        {[...generated.keys()].sort().map((service) => (
          <DockerfileEditor
            key={service}
            label={sourceText('dockerfileOf', { service })}
            generated={generated.get(service) ?? ''}
            value={dockerfiles[service] ?? ''}
            onText={(text) => changeGit(props, { dockerfiles: { ...dockerfiles, [service]: text } })}
          />
        ))}
        {hasCompose && (
          <DockerfileEditor
            label="compose.yaml"
            generated={plan?.generatedCompose ?? ''}
            value={compose}
            onText={(text) => changeGit(props, { compose: text })}
          />
        )}
      </div>
    </Panel>
  );
}
