import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import type { Transfer } from '../../protocol/schemas/images/image.ts';
import { followStream } from './follow-stream.ts';
import type { ResourceState } from './resource.ts';
import { whileActive } from './while-active.ts';

/** Streams the layer transfers in progress, updated about once per second, while the component is mounted. */
export function useTransfers(): ResourceState<readonly Transfer[]> {
  const result = useSignal<ResourceState<readonly Transfer[]>>({ value: undefined, problem: undefined });
  useEffect(
    () =>
      whileActive((abortSignal) => {
        void followStream('watchTransfers', abortSignal, {
          onEvent: ({ event, data }) => {
            if (event !== 'transfers') return;
            result.value = { value: data.items, problem: undefined };
          },
          onDisconnect: (problem) => {
            result.value = { ...result.peek(), problem };
          },
        });
      }),
    [result],
  );
  return result.value;
}
