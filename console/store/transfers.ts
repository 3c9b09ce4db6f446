import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import type { Transfer } from '../../protocol/schemas/image.ts';
import { followStream } from './follow-stream.ts';
import type { Reading } from './resource.ts';
import { whileWatched } from './while-watched.ts';

/** Streams the layer transfers in progress, updated about once per second, while the component is mounted. */
export function useTransfers(): Reading<readonly Transfer[]> {
  const reading = useSignal<Reading<readonly Transfer[]>>({ value: undefined, problem: undefined });
  useEffect(
    () =>
      whileWatched((over) => {
        void followStream('watchTransfers', over, {
          onEvent: ({ event, data }) => {
            if (event !== 'transfers') return;
            reading.value = { value: data.items, problem: undefined };
          },
          onBreak: (problem) => {
            reading.value = { ...reading.peek(), problem };
          },
        });
      }),
    [reading],
  );
  return reading.value;
}
