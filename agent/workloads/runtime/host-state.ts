import type { UnmanagedContainer } from '../../../protocol/schemas/foundation/host.ts';
import type { MachineFacts } from './machine.ts';
import { type HostAgentOptions, hostLabels } from './options.ts';

/** What the components of one host know about its machine and its Docker engine. `HostAgent` and `EngineSync` write it, and all others read it. */
export class HostState {
  readonly #options: Pick<HostAgentOptions, 'identity' | 'intent'>;
  /** Undefined until the agent starts. */
  facts: MachineFacts | undefined;
  /** It is `unknown` until Docker has responded for the first time. */
  engine: 'unknown' | 'ready' | 'lost' = 'unknown';
  engineVersion = '';
  /** True once the supervisor has recovered the containers of Docker's first list. */
  hasListed = false;
  /** The containers of the last list that are not Shoal's. */
  unmanaged: readonly UnmanagedContainer[] = [];
  /** The images of the last full resync. */
  images: readonly string[] = [];
  /** True once the machine has begun to shut down. */
  isShuttingDown = false;

  constructor(options: Pick<HostAgentOptions, 'identity' | 'intent'>) {
    this.#options = options;
  }

  /** Returns the labels that the host reports: the built-in ones, and those that the agent was started with. */
  ownLabels(): Readonly<Record<string, string>> {
    const { identity } = this.#options;
    return this.facts === undefined ? identity.labels : hostLabels(identity, this.facts, this.engineVersion);
  }

  /** Returns the host's own labels with those that operators have set, which override them. */
  allLabels(): Readonly<Record<string, string>> {
    return { ...this.ownLabels(), ...this.#options.intent?.().labels };
  }
}
