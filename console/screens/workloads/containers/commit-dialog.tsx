import { useState } from 'preact/hooks';
import { decodeEvent } from '../../../../protocol/api-client.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { CommitResult } from '../../../../protocol/schemas/inspection/container-files.ts';
import { formatBytesRoundedDown } from '../../../../protocol/units.ts';
import { open } from '../../../api/client.ts';
import { eventStreamParser } from '../../../api/event-stream.ts';
import { ApiProblem, unreachable } from '../../../api/problem.ts';
import { STREAM_TIMEOUT_MS } from '../../../store/follow-stream.ts';
import { linkTo } from '../../../store/link.ts';
import { goTo } from '../../../store/router.ts';
import { commitText } from '../../../text/commit-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { TextField } from '../../../ui/text-field.tsx';

/** Saves a container as an image, and then opens the image's page. */
export function CommitDialog({ container: { id, name, stack, app } }: { readonly container: Container }) {
  const [image, setImage] = useState(`${stack}/${app}:saved-${id.slice(-4).toLowerCase()}`);
  const [sizeBytes, setSizeBytes] = useState(0);
  const submit = async (): Promise<void> => {
    const { repository, digest } = await commit(id, image.trim(), setSizeBytes).finally(() => setSizeBytes(0));
    goTo(linkTo(['images', repository, digest]));
  };
  return (
    <ActionDialog
      title={`${t('container.commit')}: ${name}`}
      action={t('container.commit')}
      canSubmit={image.trim() !== ''}
      onSubmit={submit}
    >
      <p>{commitText('description')}</p>
      <p class="note">{commitText('warning')}</p>
      <TextField label={commitText('image')} hint={commitText('imageHint')} value={image} onText={setImage} />
      {sizeBytes > 0 && <p>{`${commitText('saved')} ${formatBytesRoundedDown(sizeBytes)}`}</p>}
    </ActionDialog>
  );
}

async function commit(container: string, image: string, onProgress: (bytes: number) => void): Promise<CommitResult> {
  const { body } = await open('commitContainer', {
    params: { container },
    body: { image },
    timeoutMs: STREAM_TIMEOUT_MS,
  });
  const parse = eventStreamParser();
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  for (let next = await reader?.read(); next?.done === false; next = await reader?.read()) {
    for (const { event, data } of parse(next.value).map(decodeEvent<'commitContainer'>)) {
      if (event === 'done') return data;
      if (event === 'failed') throw new ApiProblem(data);
      onProgress(data.sizeBytes);
    }
  }
  throw unreachable(t('problem.noConnection'));
}
