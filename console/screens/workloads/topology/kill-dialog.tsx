import { useState } from 'preact/hooks';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import { call } from '../../../api/client.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { TextField } from '../../../ui/text-field.tsx';

/** Mirrors the `KillRequest` schema. */
const SIGNAL = /^(SIG)?[A-Z0-9+-]{1,16}$/;

/** Asks which signal to send to a container. */
export function KillDialog({ container: { id, name } }: { readonly container: Container }) {
  const [signal, setSignal] = useState('SIGKILL');
  const wanted = signal.trim().toUpperCase();
  const isSignal = SIGNAL.test(wanted);
  return (
    <ActionDialog
      title={t('container.killTitle', { name })}
      action={t('container.kill')}
      isDanger
      canSubmit={isSignal}
      onSubmit={() => call('actOnContainer', { params: { container: id, verb: 'kill' }, body: { signal: wanted } })}
    >
      <p>{t('container.killDescription')}</p>
      <TextField
        label={t('container.signal')}
        hint={t('container.signalHint')}
        error={isSignal ? undefined : t('form.invalid')}
        value={signal}
        onText={setSignal}
      />
    </ActionDialog>
  );
}
