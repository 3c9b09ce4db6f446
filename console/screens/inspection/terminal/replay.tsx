import { useEffect, useRef, useState } from 'preact/hooks';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import { open } from '../../../api/client.ts';
import { saveFile } from '../../../api/files.ts';
import { problemOf } from '../../../api/problem.ts';
import { formatElapsed } from '../../../format/time.ts';
import '../../../style/terminal.css';
import { t } from '../../../text/text.ts';
import { ProblemBox } from '../../../ui/problem-box.tsx';
import { parseCast } from './cast.ts';
import { Player } from './player.ts';
import { TerminalView } from './terminal.ts';

const speeds = [1, 2, 5, 20] as const;

interface ReplayViewProps {
  readonly recordingId: string;
  /** The label of the button that closes the player. */
  readonly closeLabel: string;
  readonly onLeave: () => void;
}

/** Plays back a shell recording. */
export function ReplayView({ recordingId, closeLabel, onLeave }: ReplayViewProps) {
  const element = useRef<HTMLDivElement>(null);
  const [player, setPlayer] = useState<Player>();
  const [text, setText] = useState('');
  const [problem, setProblem] = useState<Problem>();
  useEffect(() => {
    if (element.current === null) return;
    const controller = new AbortController();
    const view = new TerminalView(element.current);
    let made: Player | undefined;
    open('readRecording', { params: { recording: recordingId }, signal: controller.signal })
      .then((response) => response.text())
      .then((read) => {
        if (controller.signal.aborted) return;
        made = new Player(parseCast(read), view);
        made.play();
        setPlayer(made);
        setText(read);
      })
      .catch((error: unknown) => {
        if (!controller.signal.aborted) setProblem(problemOf(error));
      });
    return () => {
      controller.abort();
      made?.pause();
      view.dispose();
    };
  }, [recordingId]);
  return (
    <div class="column-tight terminal-screen">
      <div class="row replay-bar">
        {player !== undefined && (
          <>
            <Controls player={player} />
            <button type="button" onClick={() => saveFile(new Blob([text]), `${recordingId}.cast`)}>
              {t('logs.download')}
            </button>
          </>
        )}
        <button type="button" onClick={onLeave}>
          {closeLabel}
        </button>
      </div>
      {problem !== undefined && <ProblemBox problem={problem} />}
      <div ref={element} class="terminal-frame replay" />
    </div>
  );
}

function Controls({ player }: { readonly player: Player }) {
  const [speed, setSpeed] = useState(1);
  const atS = player.atS.value;
  const isPlaying = player.isPlaying.value;
  const { lengthS } = player.cast;
  const text = `${formatElapsed(atS * 1_000)} / ${formatElapsed(lengthS * 1_000)}`;
  return (
    <>
      <button type="button" class="primary" onClick={() => (isPlaying ? player.pause() : player.play())}>
        {t(isPlaying ? 'replay.pause' : 'replay.play')}
      </button>
      <input
        class="grow"
        type="range"
        min="0"
        max={lengthS}
        step="any"
        value={atS}
        aria-label={t('replay.position')}
        aria-valuetext={text}
        onInput={({ currentTarget }) => player.seek(Number(currentTarget.value))}
      />
      <span class="small nowrap">{text}</span>
      <select
        aria-label={t('replay.speed')}
        value={speed}
        onChange={({ currentTarget }) => {
          player.speed = Number(currentTarget.value);
          setSpeed(player.speed);
        }}
      >
        {speeds.map((one) => (
          <option key={one} value={one}>
            {one}×
          </option>
        ))}
      </select>
    </>
  );
}
