import { useState } from 'preact/hooks';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { appText } from '../../../text/app-text.ts';
import { Panel } from '../../../ui/panel.tsx';
import { writeYaml } from '../deploy/yaml.ts';
import { ShowValues } from './show-values.tsx';
import { MASK, specDocument } from './spec-document.ts';
import { useVersionName } from './use-app-data.ts';

/** Shows a version as the YAML that `shoal deploy -f` takes. */
export function YamlPanel({ app, version }: { readonly app: App; readonly version: Version }) {
  const [isShown, setShown] = useState(false);
  const nameOfVersion = useVersionName(app);
  const cluster = app.deployments.find((one) => one.version === version.number)?.cluster;
  const yaml = writeYaml({ ...specDocument(version.spec, isShown), cluster });
  const isMasked = !isShown && yaml.includes(MASK);
  return (
    <Panel
      title={`YAML (${nameOfVersion(version.number)})`}
      actions={(isShown || isMasked) && <ShowValues isShown={isShown} onChange={setShown} />}
    >
      <div class="column">
        <pre>{yaml}</pre>
        <p class="muted small wrap">
          {isMasked && appText('yamlMasked')} {appText('yamlHint')}{' '}
          <code>{`shoal deploy ${app.stack}/${app.name} -f ${app.name}.yaml`}</code>
        </p>
      </div>
    </Panel>
  );
}
