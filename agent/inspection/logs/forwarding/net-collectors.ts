import type { Collector, Collectors, CollectorTarget } from './collector.ts';
import { HttpCollector } from './http-collector.ts';
import { SyslogCollector } from './syslog-collector.ts';

/** Creates a syslog or HTTP client, depending on the scheme of the collector's URL. */
export class NetCollectors implements Collectors {
  open(target: CollectorTarget): Collector {
    return target.url.startsWith('syslog') ? new SyslogCollector(target) : new HttpCollector(target);
  }
}
