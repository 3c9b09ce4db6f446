import type { ComponentChildren } from 'preact';
import type { GitSource } from '../../../../protocol/schemas/stacks/build-definition.ts';
import type { BuildSettings, GitFields } from '../../../../protocol/stacks/build-settings.ts';
import { deployKeyOf } from '../../../../protocol/stacks/build-summary.ts';
import { buildText } from '../../../text/build-text.ts';
import { Facts } from '../../../ui/panel.tsx';
import { Status } from '../../../ui/status.tsx';
import { CopyField } from './copy-field.tsx';

interface Props {
  readonly source: GitSource;
  readonly settings: GitFields & Partial<BuildSettings>;
  readonly more: readonly (readonly [string, ComponentChildren])[];
}

/** Shows the settings of a git stack or a build definition that differ from the defaults, and its deploy key. */
export function SourceFacts({ source, settings, more }: Props) {
  const { auth, recipe: _, ...rest } = settings;
  const shown = { ...rest, branch: rest.branch || (rest.gitTag ? '' : buildText('defaultBranch')) };
  const names = Object.keys(shown) as (keyof typeof shown)[];
  const texts = names.flatMap((name) => {
    const value = typeof shown[name] === 'boolean' ? '' : [shown[name]].flat().join('\n');
    return value ? [[buildText(name), <pre key={name}>{value}</pre>] as const] : [];
  });
  const key = deployKeyOf(source);
  return (
    <div class="column-tight">
      <Facts facts={[...texts, [buildText('auth'), buildText(`auth.${auth}`)], ...more.filter(([, value]) => value)]} />
      {names.map(
        (name) =>
          shown[name] === true && (
            <Status key={name} tone="ok">
              {buildText(name)}
            </Status>
          ),
      )}
      {key !== undefined && <CopyField label={buildText('keyHint')} value={key} />}
    </div>
  );
}
