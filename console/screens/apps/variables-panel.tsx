import { useState } from 'preact/hooks';
import type { App } from '../../../protocol/schemas/app.ts';
import type { Version } from '../../../protocol/schemas/version.ts';
import { linkTo } from '../../store/link.ts';
import { appText } from '../../text/app-text.ts';
import { t } from '../../text/text.ts';
import { IfAllowed } from '../../ui/if-allowed.tsx';
import { Facts, Panel } from '../../ui/panel.tsx';
import { MASK } from './spec-document.ts';

interface Props {
  readonly app: App;
  readonly version: Version;
}

/** Lists the environment variables of a version. Their values are masked until the user asks for them. */
export function VariablesPanel({ app, version }: Props) {
  const [isShown, setShown] = useState(false);
  const { env = {}, secrets = [] } = version.spec;
  const values = Object.entries(env).map(([name, value]) => [name, isShown ? value : MASK] as const);
  const fromSecrets = secrets.flatMap(({ name, env: variable }) =>
    variable === undefined ? [] : [[variable, appText('secret', { name })] as const],
  );
  const facts = [...values, ...fromSecrets];
  return (
    <Panel
      title={`${t('deploy.env')}${app.deployments.length > 1 ? ` (v${version.number})` : ''}`}
      actions={
        <>
          {values.length > 0 && <ShowValues isShown={isShown} onChange={setShown} />}
          <EditLink app={app} version={version} />
        </>
      }
    >
      {facts.length === 0 ? (
        <p class="muted">{appText('noVariables')}</p>
      ) : (
        <div class="app-variables mono wrap">
          <Facts facts={facts} />
        </div>
      )}
    </Panel>
  );
}

/** Shows or masks the values of variables. */
export function ShowValues({
  isShown,
  onChange,
}: {
  readonly isShown: boolean;
  readonly onChange: (isShown: boolean) => void;
}) {
  return (
    <button type="button" onClick={() => onChange(!isShown)}>
      {appText(isShown ? 'hide' : 'show')}
    </button>
  );
}

/** Opens the deploy form for the cluster that runs a version. */
export function EditLink({ app, version }: Props) {
  const cluster = app.deployments.find((one) => one.version === version.number)?.cluster ?? 'default';
  return (
    <IfAllowed permission="app.deploy">
      <a class="button" href={linkTo(['deploy'], { group: app.group, app: app.name, cluster })}>
        {t('action.edit')}
      </a>
    </IfAllowed>
  );
}
