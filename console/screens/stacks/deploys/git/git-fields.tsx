import type { GitStackPlan } from '../../../../../protocol/schemas/stacks/git-stack-requests.ts';
import { buildText } from '../../../../text/build-text.ts';
import { sourceText } from '../../../../text/source-text.ts';
import { Panel } from '../../../../ui/panel.tsx';
import { ListField } from '../../../workloads/fields/rows.tsx';
import { CopyField } from '../../builds/copy-field.tsx';
import { parseErrors } from '../../builds/definition-draft.ts';
import { DockerfileEditor } from '../../builds/dockerfile-editor.tsx';
import { FollowFields, GitLoginFields, LimitFields } from '../../builds/git-source-fields.tsx';
import type { DraftProps } from '../stack-draft.ts';
import { type GitDraft, tokenSecretName } from './git-draft.ts';

const changeGit = ({ draft, onChange }: DraftProps, change: Partial<GitDraft>) =>
  onChange({ git: { ...draft.git, ...change } });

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
  const form = {
    draft: git,
    errors: parseErrors(git),
    onChange: (change: Partial<GitDraft>) => changeGit(props, change),
  };
  return (
    <>
      <div class="form-grid">
        <FollowFields {...form} />
        <ListField
          label={sourceText('composeFiles')}
          hint={sourceText('composeFilesHint')}
          placeholder="compose.yaml"
          value={git.composeFiles}
          onText={(composeFiles) => changeGit(props, { composeFiles })}
        />
      </div>
      <LimitFields {...form} />
    </>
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
