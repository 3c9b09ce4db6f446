import { msg } from '../../../../protocol/messages/message.ts';
import type { ForwardedLine } from '../core/forwarded-line.ts';
import { type Collector, type Collectors, type CollectorTarget, collectorUnavailable } from './collector.ts';

/** In-memory collectors for tests, keyed by URL. */
export class FakeCollectors implements Collectors {
  readonly lines = new Map<string, ForwardedLine[]>();
  /** The URLs of collectors that are down. */
  readonly dead = new Set<string>();

  open({ url }: CollectorTarget): Collector {
    return {
      send: async (lines) => {
        if (this.dead.has(url)) throw collectorUnavailable(url, msg('logs.collector-timeout'));
        this.lines.set(url, [...(this.lines.get(url) ?? []), ...lines]);
      },
      close: () => {},
    };
  }
}
