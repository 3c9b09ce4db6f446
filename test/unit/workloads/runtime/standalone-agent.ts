import { ControllerRuntime } from '../../../../agent/foundation/lib/controllers/controller-runtime.ts';
import { HostAgent } from '../../../../agent/workloads/runtime/host-agent.ts';
import type { HostAgentOptions } from '../../../../agent/workloads/runtime/options.ts';

/** A host agent outside a mesh, which starts and stops its own controllers. */
export class StandaloneAgent extends HostAgent {
  readonly #controllers: ControllerRuntime;

  constructor(options: Omit<HostAgentOptions, 'controllers'>) {
    const controllers = new ControllerRuntime(options);
    super({ ...options, controllers });
    this.#controllers = controllers;
  }

  override async start(): Promise<void> {
    await super.start();
    this.#controllers.start();
  }

  override stop(): void {
    void this.#controllers.stop();
    super.stop();
  }
}
