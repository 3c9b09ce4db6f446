import type { Stack } from '../../../../protocol/schemas/stack.ts';
import type { SourceFile } from '../../../../protocol/schemas/stack-source.ts';
import { useItem } from '../../../store/resource.ts';
import { sourceText } from '../../../text/source-text.ts';
import { stackText } from '../../../text/stack-text.ts';
import { Facts, Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';
import { DialogButton } from '../../builds/dialog-button.tsx';
import { ExportDialog } from './export-dialog.tsx';
import { textOf } from './file-content.ts';

export const useSource = (group: string) => useItem('getStackSource', { params: { group }, topics: ['apps'] });

/** Shows the files and the options that a stack was last deployed with. */
export function FilesPanel({ stack: { name } }: { readonly stack: Stack }) {
  const actions = (
    <DialogButton permission="config.read" label={sourceText('export')}>
      <ExportDialog name={name} />
    </DialogButton>
  );
  return (
    <ResourceView of={useSource(name)}>
      {({ files, routes, profiles }) => (
        <Panel title={sourceText('files')} actions={actions}>
          <div class="stack-tight">
            {files.map((file) => file.kind === 'file' && <FileView key={file.path} file={file} />)}
            <Facts
              facts={(
                [
                  [stackText('routes'), routes.join(', ')],
                  [stackText('profiles'), profiles.join(', ')],
                ] as const
              ).filter(([, value]) => value)}
            />
          </div>
        </Panel>
      )}
    </ResourceView>
  );
}

function FileView({ file }: { readonly file: SourceFile }) {
  const text = textOf(file);
  const path = <code class="wrap">{file.path}</code>;
  return text === undefined ? (
    <p>
      {path} <span class="muted small">{sourceText('contentHidden')}</span>
    </p>
  ) : (
    <details>
      <summary>{path}</summary>
      <pre class="source-file">{text}</pre>
    </details>
  );
}
