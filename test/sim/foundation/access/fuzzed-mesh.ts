import { createApi } from '../../../../agent/daemon/api.ts';
import type { Platform } from '../../../../agent/daemon/modules.ts';
import { createOptions } from '../../../../agent/foundation/docker/dockerode/create-options.ts';
import type { Api } from '../../../../agent/foundation/http/typed.ts';
import { type Log, silentLog } from '../../../../agent/foundation/lib/log.ts';
import { KernelRules } from '../../../../agent/traffic/network/core/kernel-rules.ts';
import { NameResolver } from '../../../../agent/traffic/network/core/name-resolver.ts';
import { NetworkModel } from '../../../../agent/traffic/network/core/network-model.ts';
import { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { addAnn } from '../users/enrol.ts';
import { createThings, inject, VICTIM } from './api-scenario.ts';

const LISTS =
  `apps autoscalers builds build-definitions clusters containers events stacks hosts networks operations repositories routes
  runs secrets app-addresses snapshot-schedules stacks teams users volumes`.split(/\s+/);

/** A mesh with one thing of each kind, which notes whatever goes wrong in it. */
export class FuzzedMesh {
  /** Each fault, and the request that was sent last before it. */
  readonly faults = new Map<string, string>();
  ids: Record<string, string | undefined> = {};
  label = '';
  #current: { readonly mesh: MemoryMesh; readonly api: Api } | undefined;
  #sent = 0;
  readonly #log: Log = {
    ...silentLog,
    debug: (fields) => this.#noteBug(fields),
    warn: (fields) => this.#noteBug(fields),
    error: (fields, message) => this.note('error' in fields ? fields.error : message),
    child: () => this.#log,
  };

  note(fault: unknown): void {
    const text =
      fault instanceof Error
        ? `${fault.message.slice(0, 200)} ${fault.stack?.match(/^ +at .*/gm)?.slice(0, 3)}`
        : `${fault}`;
    if (!this.faults.has(text)) this.faults.set(text, this.label);
  }

  get mesh(): MemoryMesh {
    if (this.#current === undefined) throw new Error('there is no mesh');
    return this.#current.mesh;
  }

  /** Replaces the mesh with a new one. */
  async reset(): Promise<void> {
    await this.stop();
    const mesh = await MemoryMesh.start({ hosts: 1, memoryBytes: 64 * 1024 ** 3, log: this.#log });
    const { engine, dataplane, platform: real } = mesh.host(1);
    // The fakes accept anything, so what they are given also goes through the code of the real adapters.
    const [create, apply] = [engine.create.bind(engine), dataplane.apply.bind(dataplane)];
    engine.create = (container, signal) => {
      this.#attempt(() => createOptions(container));
      return create(container, signal);
    };
    // Without updates, every state is applied whole.
    dataplane.update = async () => undefined;
    dataplane.apply = (state) => {
      this.#attempt(() => [new KernelRules(new NetworkModel(state)), new NameResolver(state)]);
      return apply(state);
    };
    const platform: Platform = {
      ...real,
      authenticate: async () => ({ id: 'ann', role: 'admin' }),
      isRevoked: () => false,
    };
    this.#current = { mesh, api: await createApi({ platform, log: this.#log }) };
    this.ids = {
      ...(await createThings(mesh, (...request) => this.send(...request))),
      cluster: 'default',
      user: 'ann',
    };
    await addAnn(mesh);
  }

  async send(method: string, url: string, body?: unknown) {
    if (this.#current === undefined) throw new Error('there is no mesh');
    this.#sent += 1;
    const response = await inject(
      this.#current.mesh,
      this.#current.api,
      {
        method: method as 'GET',
        url,
        // Failures are rate-limited by address.
        remoteAddress: `127.0.${(this.#sent >> 8) & 255}.${this.#sent & 255}`,
        headers: {
          authorization: `Bearer ${VICTIM}`,
          ...(body !== undefined && { 'content-type': 'application/json' }),
        },
        ...(body !== undefined && { payload: JSON.stringify(body) }),
      },
      true,
    );
    if (response.status >= 500)
      this.note(`${method} ${url.slice(0, 40)}: ${response.status} ${/"detail":".{0,100}/.exec(response.text)}`);
    return response;
  }

  /** Lets the controllers act on a change. */
  async advance(ms: number): Promise<void> {
    await this.#current?.mesh.advance(ms);
  }

  /** Checks that what was accepted can be listed, and that an agent starts with it. */
  async verify(): Promise<void> {
    await this.advance(65_000);
    for (const list of LISTS) await this.send('GET', `/v1/${list}`);
    this.#current?.mesh.kill(1);
    await this.#current?.mesh.restart(1);
    await this.advance(5_000);
  }

  async stop(): Promise<void> {
    await this.#current?.api.close();
    this.#current?.mesh.stop();
    this.#current = undefined;
  }

  /** Controllers log an exception at a low level, and retry. */
  #noteBug({ error }: { readonly error?: unknown }): void {
    if ([TypeError, RangeError, URIError, SyntaxError].some((type) => error instanceof type)) this.note(error);
  }

  #attempt(action: () => unknown): void {
    try {
      action();
    } catch (error) {
      this.note(error);
    }
  }
}
