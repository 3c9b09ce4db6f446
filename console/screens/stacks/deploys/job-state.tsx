import { runTones } from '../../../format/run-tones.ts';
import { t } from '../../../text/text.ts';
import { Status } from '../../../ui/status.tsx';

const isRunState = (state: string): state is keyof typeof runTones => Object.hasOwn(runTones, state);

/** Shows the state of a job's latest run. */
export function JobState({ runState = '' }: { readonly runState: string | undefined }) {
  if (isRunState(runState)) return <Status tone={runTones[runState]}>{t(`run.state.${runState}`)}</Status>;
  return <Status tone="idle">{t('run.none')}</Status>;
}
