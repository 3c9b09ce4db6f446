import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Message, msg, verbatim } from '../../../../protocol/messages/message.ts';
import type { Controller, Controllers, Result } from '../../../foundation/lib/controllers/controller.ts';
import {
  FLOATING_LABEL,
  type FloatingStatus,
  keepalivedConfig,
  lanAddressesOf,
  vrrpInstancesOf,
} from '../core/floating.ts';
import type { Floating } from '../core/network-state.ts';
import { readInterfaces } from './kernel.ts';
import { run } from './run.ts';

const CHECK_EVERY_MS = 1_000;
const START_EVERY_MS = 3_000;

const readOrEmpty = (path: string): Promise<string> => readFile(path, 'utf8').catch(() => '');

/**
 * Writes keepalived's configuration, and makes it reload. keepalived is not a child of this service, and outlives it: systemd starts
 * bin/shoal-floating while the configuration exists.
 */
export class Keepalived {
  readonly #directory: string;
  readonly #configPath: string;
  readonly #controller: Controller;
  /** Undefined until the service has a state. */
  #desired: readonly Floating[] | undefined;
  #isChanged = false;
  /** The last service may have ended between writing the configuration and the reload. */
  #isReloadDue = true;

  constructor(serviceDirectory: string, controllers: Controllers) {
    this.#directory = join(serviceDirectory, 'floating');
    this.#configPath = join(this.#directory, 'keepalived.conf');
    this.#controller = controllers.define({ name: 'keepalived', reconcile: () => this.#reconcile() });
  }

  /** Call it when the addresses or the host's interfaces may have changed, and only once the rules for the addresses are in effect. */
  update(desired: readonly Floating[] = []): void {
    if (desired.length === 0 && this.#desired?.length === 0) return;
    this.#desired = desired;
    this.#isChanged = true;
    this.#controller.wake();
  }

  async status(): Promise<FloatingStatus> {
    const { links, routes } = await readInterfaces();
    const instances = vrrpInstancesOf(this.#desired ?? [], links);
    const problem = instances.length > 0 ? await this.#whyNotRunning() : undefined;
    const ofProxy = problem ?? (instances.some(({ proxyPorts }) => proxyPorts) ? await this.#checkProxy() : undefined);
    return {
      addresses: lanAddressesOf(links).map(({ cidr }) => cidr),
      routers: [...new Set(routes.flatMap(({ gateway }) => gateway ?? []))],
      held: links
        .flatMap(({ addr_info = [] }) => addr_info)
        .flatMap(({ label, local }) => (label === FLOATING_LABEL && local) || []),
      wanted: instances.map(({ address, proxyPorts }) => {
        const own = proxyPorts ? ofProxy : problem;
        return { address, ...(own && { problem: own }) };
      }),
    };
  }

  async #reconcile(): Promise<Result> {
    if (this.#desired === undefined) return {};
    if (this.#isChanged) {
      this.#isChanged = false;
      await this.#write(this.#desired).catch((error: unknown) => {
        this.#isChanged = true;
        throw error;
      });
    }
    const pid = await this.#pid();
    const isNeeded = existsSync(this.#configPath);
    if (pid === undefined) {
      if (isNeeded && !existsSync('/run/systemd/system')) this.#start();
      return { requeueAfterMs: isNeeded ? START_EVERY_MS : undefined };
    }
    if (!isNeeded || this.#isReloadDue) process.kill(pid, isNeeded ? 'SIGHUP' : 'SIGTERM');
    this.#isReloadDue = false;
    return { requeueAfterMs: CHECK_EVERY_MS };
  }

  async #write(desired: readonly Floating[]): Promise<void> {
    const links = desired.length === 0 ? [] : (await readInterfaces()).links;
    const text = keepalivedConfig(vrrpInstancesOf(desired, links));
    if (text === undefined) return rm(this.#configPath, { force: true });
    if (text === (await readOrEmpty(this.#configPath))) return;
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    await writeFile(`${this.#configPath}.new`, text, { mode: 0o600 });
    await rename(`${this.#configPath}.new`, this.#configPath);
    this.#isReloadDue = true;
  }

  /** A killed keepalived leaves its pid file, and another process may have that pid by now. */
  async #pid(): Promise<number | undefined> {
    const pid = Number(await readOrEmpty(join(this.#directory, 'keepalived.pid')));
    return pid > 0 && (await readOrEmpty(`/proc/${pid}/cmdline`)).includes(this.#configPath) ? pid : undefined;
  }

  /** Does systemd's work on a host without it. The script ends at once if it is already running. */
  #start(): void {
    const options = { detached: true, stdio: ['ignore', 'inherit', 'inherit'] } satisfies Parameters<typeof spawn>[2];
    // `status` reports that keepalived is not running.
    spawn('shoal-floating', [], options).on('error', () => undefined);
  }

  async #whyNotRunning(): Promise<Message | undefined> {
    if ((await this.#pid()) !== undefined) return undefined;
    const reason = (await readOrEmpty(join(this.#directory, 'error'))).trim();
    return reason === '' ? msg('floating.not-running') : verbatim(reason);
  }

  #checkProxy(): Promise<Message | undefined> {
    return run('sh', [join(this.#directory, 'shoal-floating'), 'check']).then(
      () => undefined,
      () => msg('floating.proxy-unhealthy'),
    );
  }
}
