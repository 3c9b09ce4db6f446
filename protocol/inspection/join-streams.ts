import type { Duplex } from 'node:stream';

/** Copies data in both directions. If one stream closes early, the other is closed too, after it has sent any complete input. */
export function joinStreams(a: Duplex, b: Duplex): void {
  forward(a, b);
  forward(b, a);
}

function forward(from: Duplex, to: Duplex): void {
  const onClose = () => {
    if (!from.readableEnded) to.destroy();
    else if (!to.readableEnded) to.end(() => to.destroy());
  };
  from
    .on('error', () => {})
    .once('close', onClose)
    .pipe(to);
  if (from.destroyed) onClose();
}
