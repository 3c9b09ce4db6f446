import type { ComponentChildren } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import type { Build } from '../../../../protocol/schemas/stacks/build.ts';
import { call } from '../../../api/client.ts';
import { saveFile } from '../../../api/files.ts';
import { problemOf } from '../../../api/problem.ts';
import { retryDelayMs } from '../../../store/retry.ts';
import { whileActive } from '../../../store/while-active.ts';
import { buildText } from '../../../text/build-text.ts';
import { Panel } from '../../../ui/panel.tsx';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { plain } from '../../inspection/logs/ansi.ts';
import { Coloured } from '../../inspection/logs/coloured.tsx';

const LINES_MAX = 3_000;
const READ_INTERVAL_MS = 200;
/** The log follows new output while it is scrolled to within this distance of its end. */
const FOLLOW_PX = 40;

/** Follows the log of a build's last attempt while the tab is active. The agent limits its length. */
function useBuildLog({ stack, id }: Build) {
  const [text, setText] = useState('');
  const [problem, setProblem] = useState<Problem>();
  useEffect(() => {
    let after: string | undefined;
    const follow = async (signal: AbortSignal): Promise<void> => {
      for (let failures = 0; !signal.aborted;) {
        try {
          const part = await call('readBuildLog', { params: { stack, build: id }, query: { after }, signal });
          after = part.next;
          failures = 0;
          setText((before) => before + part.text);
          setProblem(undefined);
          if (part.isComplete) return;
        } catch (error) {
          if (signal.aborted) return;
          setProblem(problemOf(error));
          if (!problemOf(error).retryable) return;
          failures += 1;
        }
        const delayMs = failures === 0 ? READ_INTERVAL_MS : retryDelayMs(failures, Math.random());
        await new Promise((resolve) => setTimeout(resolve, delayMs));
      }
    };
    return whileActive((signal) => void follow(signal));
  }, [id]);
  return { text, problem };
}

interface BuildLogPanelProps {
  readonly build: Build;
  readonly title?: string;
  readonly actions?: ComponentChildren;
}

/** Shows the live log of a build. */
export function BuildLogPanel({ build, title = buildText('log'), actions }: BuildLogPanelProps) {
  const { text, problem } = useBuildLog(build);
  const download = () => saveFile(new Blob([linesOf(text).map(plain).join('\n')]), `${build.id}.log`);
  return (
    <Panel
      title={title}
      actions={
        <>
          {actions}
          <button type="button" disabled={text === ''} onClick={download}>
            {buildText('download')}
          </button>
        </>
      }
      isFlush
    >
      {problem !== undefined && <ProblemBox problem={problem} />}
      <LogText title={title} text={text} />
    </Panel>
  );
}

/** Progress bars redraw a line after a carriage return. */
const linesOf = (text: string): string[] =>
  text
    .trimEnd()
    .split('\n')
    .map((line) => line.trimEnd().split('\r').at(-1) ?? '');

/** Shows the end of a growing text with terminal colours. */
export function LogText({ title, text }: { readonly title: string; readonly text: string }) {
  const view = useRef<HTMLDivElement>(null);
  const isFollowing = useRef(true);
  useLayoutEffect(() => {
    if (isFollowing.current) view.current?.scrollTo(0, view.current.scrollHeight);
  }, [text]);
  const lines = linesOf(text);
  const hidden = Math.max(0, lines.length - LINES_MAX);
  return (
    <div
      ref={view}
      class="build-log"
      role="log"
      aria-live="off"
      aria-label={title}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users must be able to scroll the log
      tabIndex={0}
      onScroll={({ currentTarget: { scrollHeight, scrollTop, clientHeight } }) => {
        isFollowing.current = scrollHeight - scrollTop - clientHeight < FOLLOW_PX;
      }}
    >
      {text === '' && <p class="muted">{buildText('noOutput')}</p>}
      {hidden > 0 && <p class="muted">{buildText('logCut')}</p>}
      {lines.slice(hidden).map((line, index) => (
        <div key={hidden + index}>
          <Coloured text={line} />
        </div>
      ))}
    </div>
  );
}
