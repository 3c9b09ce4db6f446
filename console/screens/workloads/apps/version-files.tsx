import { useState } from 'preact/hooks';
import type { StoredFile } from '../../../../protocol/schemas/workloads/file.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { fileText } from '../../../api/files.ts';
import { changedLines } from '../../../format/line-diff.ts';
import { can } from '../../../store/permissions.ts';
import { useAsync } from '../../../store/resource.ts';
import { t } from '../../../text/text.ts';
import { Panel } from '../../../ui/panel.tsx';
import { ResourceView } from '../../../ui/resource-view.tsx';

type AppName = Parameters<typeof fileText>[0];
/** The SHA-256 of a file's content, or undefined if the file does not exist in that version. */
type Content = string | undefined;

/** Loads the content of files. A missing file is an empty string, and a binary file is undefined. */
const useTexts = (app: AppName, contents: readonly Content[]) =>
  useAsync(contents.join(' '), () =>
    Promise.all(contents.map((sha256) => (sha256 === undefined ? '' : fileText(app, sha256)))),
  );

interface VersionFilesProps {
  readonly app: AppName;
  readonly files: readonly StoredFile[];
}

/** Lists the configuration files of a version. A file's content is loaded when it is expanded. */
export const VersionFiles = ({ app, files }: VersionFilesProps) => (
  <Panel title={t('deploy.files')} isFlush>
    {files.map((file) => (
      <OneFile key={`${file.path} ${file.sha256}`} app={app} file={file} />
    ))}
  </Panel>
);

interface OneFileProps {
  readonly app: AppName;
  readonly file: StoredFile;
}

function OneFile({ app, file: { path, mode, sizeBytes, sha256 } }: OneFileProps) {
  const [isOpen, setOpen] = useState(false);
  return (
    <details class="fold" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>
        <code>{path}</code>
        <span class="muted small">{`${formatBytes(sizeBytes)} · ${mode}`}</span>
      </summary>
      {isOpen &&
        (can('config.read') ? (
          <FileText app={app} sha256={sha256} />
        ) : (
          <p class="panel-body muted">{t('version.fileHidden')}</p>
        ))}
    </details>
  );
}

function FileText({ app, sha256 }: { readonly app: AppName; readonly sha256: string }) {
  return (
    <ResourceView of={useTexts(app, [sha256])}>
      {([text]) => <pre class="panel-body">{text ?? t('version.fileBinary')}</pre>}
    </ResourceView>
  );
}

interface FileChangeProps {
  readonly app: AppName;
  /** The old and new value of a `VersionDiff` change. */
  readonly from: unknown;
  readonly to: unknown;
}

/** Shows the line diff of a changed file. It renders nothing for other kinds of change. */
export function FileChange({ app, from, to }: FileChangeProps) {
  const [before, after] = [from, to].map((side) => (side as Partial<StoredFile> | undefined)?.sha256);
  return before === after ? null : <Lines key={`${before} ${after}`} app={app} contents={[before, after]} />;
}

/** Longer diffs are truncated. */
const LINES_MAX = 500;

function Lines({ app, contents }: { readonly app: AppName; readonly contents: readonly Content[] }) {
  return (
    <ResourceView of={useTexts(app, contents)}>
      {([before, after]) => before !== undefined && after !== undefined && <LineDiff before={before} after={after} />}
    </ResourceView>
  );
}

/** Shows the lines in which two texts differ. */
export function LineDiff({ before, after }: { readonly before: string; readonly after: string }) {
  const lines = changedLines(before, after);
  return (
    <>
      {lines.slice(0, LINES_MAX).map(({ sign, number, text }) => (
        <pre key={`${sign}${number}`} class={sign === '+' ? 'added' : 'removed'}>
          {`${sign} ${number}  ${text}`}
        </pre>
      ))}
      {lines.length > LINES_MAX && <p>{t('topology.more', { more: lines.length - LINES_MAX })}</p>}
    </>
  );
}
