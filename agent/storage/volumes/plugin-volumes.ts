import { isAborted, ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { type Message, msg, verbatim } from '../../../protocol/messages/message.ts';
import type { PluginHost } from '../../../protocol/schemas/storage/volume-plugin.ts';
import {
  DISCONNECTED_MAX,
  type PluginReport,
  type PluginState,
  type StoredPlugin,
} from '../../../protocol/schemas/storage/volume-plugin.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { Result } from '../../foundation/lib/controllers/controller.ts';
import { stackLabels } from '../../workloads/runtime/labels.ts';
import type { VolumesContext } from './context.ts';
import { readVolume } from './core/copies.ts';
import { allowedPlugins, maskOptions, pluginFailure, problemOfPlugin, whyNotAllowed } from './core/plugins.ts';
import { decryptOptions } from './plugin-options.ts';
import { pluginRecords } from './records.ts';

const PROBE_EVERY_MS = 10_000;
const FIRST_CHECK_MS = 7_000;
/** For this long after the agent's start, a container waits for its plugin, which may start later in a boot. */
const BOOT_GRACE_MS = 30_000;
/** A new mesh key may still be on its way to this host. */
const KEY_WAIT_MS = 5_000;

const shortIdOf = (engineId: string): string => engineId.slice(0, 12);
const failed = (message: Message): ShoalError => new ShoalError('create-failed', message);

/** Reports which of the allowed volume plugins work on this host, and creates their Docker volumes. */
export class PluginVolumes {
  readonly #context: VolumesContext;
  readonly #states = new Map<string, PluginState>();
  readonly #disconnected = new Map<string, string[]>();
  readonly #startedAtMs: number;

  constructor(context: VolumesContext) {
    this.#context = context;
    this.#startedAtMs = context.clock.monotonicMs();
    context.controllers.define({
      name: 'volume-plugins',
      watches: [watchRecords(context.catalog, [pluginRecords])],
      keys: () => allowedPlugins(context.records),
      reconcile: (driver, signal) => this.#poll(driver, signal),
      forget: (driver) => this.#forget(driver),
    });
  }

  report(): PluginReport {
    if (this.#states.size === 0) return [];
    // Each side of a partition may have reached the limit.
    const drivers = allowedPlugins(this.#context.records).slice(0, limits.volumePlugins);
    return drivers.flatMap((driver) => {
      const state = this.#states.get(driver);
      const disconnected = this.#disconnected.get(driver) ?? [];
      return state === undefined ? [] : { driver, state, ...(disconnected.length > 0 && { disconnected }) };
    });
  }

  /** Returns why a volume of a plugin does not work for these apps. */
  problemOf(driver: string, stack: string, apps: readonly string[]): Message | undefined {
    const { view } = this.#context;
    const containers = apps.flatMap((app) => view.containersOf(stack, app));
    const lost = containers.find(({ hostId, engineId = '' }) =>
      view
        .host(hostId)
        ?.record?.volumePlugins?.some(
          (each) => each.driver === driver && each.disconnected?.includes(shortIdOf(engineId)),
        ),
    );
    return (
      problemOfPlugin(
        driver,
        this.hostsOf(driver),
        containers.map(({ hostId }) => hostId),
      ) ??
      (lost &&
        msg('volumes.plugin-disconnected', { driver, host: view.nameOf(lost.hostId), app: `${stack}/${lost.app}` }))
    );
  }

  /** Returns what the live hosts report about a plugin. */
  hostsOf(driver: string): PluginHost[] {
    return this.#context.view.hosts().flatMap(({ hostId, name: hostName, record }) => {
      const state = record?.volumePlugins?.find((each) => each.driver === driver)?.state;
      return state === undefined || this.#context.stateOf(hostId) === 'down' ? [] : { hostId, hostName, state };
    });
  }

  /** Gives all live hosts the time to check a plugin that has just been allowed. */
  async whenChecked(driver: string): Promise<void> {
    const { view, waitUntil, stopped } = this.#context;
    await waitUntil(() => this.hostsOf(driver).length >= view.liveHostIds().length, FIRST_CHECK_MS, stopped);
  }

  /**
   * Creates the Docker volume if the plugin does not have it, and returns its name. Every start needs this, because plugins lose their
   * volumes when they restart. Shoal never removes such a volume: some plugins would delete its data.
   *
   * @throws ShoalError create-failed
   */
  async provide(stack: string, volume: string, plugin: StoredPlugin, signal: AbortSignal): Promise<string> {
    const { engine, cipher, records, clock, waitUntil, name: host } = this.#context;
    const { driver, dockerName: name, encryptedOptions = '' } = plugin;
    const refusal = whyNotAllowed(records, driver);
    if (refusal !== undefined) throw failed(refusal);
    // A call through Docker would hang with the plugin, and hold a slot that other apps need.
    const graceMs = this.#startedAtMs + BOOT_GRACE_MS - clock.monotonicMs();
    await waitUntil(async () => (await this.#probe(driver, signal)) === 'ready', graceMs, signal);
    const state = this.#states.get(driver) ?? 'missing';
    if (state !== 'ready') throw failed(pluginFailure(state, driver, host));
    await waitUntil(() => !cipher.lacksKeyFor(encryptedOptions), KEY_WAIT_MS, signal);
    const options = decryptOptions(this.#context, stack, volume, plugin);
    const created = await engine
      .createVolume({ name, labels: stackLabels(records, stack), plugin: driver, options }, signal)
      .catch((error: unknown) => {
        if (!(error instanceof ShoalError) || error.outage === 'docker' || isAborted(error)) throw error;
        if (error.code === 'timeout') throw failed(msg('volumes.plugin-unresponsive', { driver, host }));
        const reason = verbatim(maskOptions(error.message, Object.values(options)));
        throw failed(msg('volumes.plugin-failed', { driver, volume: `${stack}/${volume}`, reason }));
      });
    // Docker adds the default tag to the name of a managed plugin.
    if (created.plugin !== driver && created.plugin !== `${driver}:latest`)
      throw failed(msg('volumes.plugin-name-taken', { name, driver }));
    return name;
  }

  /** Starts a container. Docker mounts its volumes only now, and passes on the errors of their plugins, which may quote options. */
  async startMasked(stack: string, volumes: readonly string[], start: () => Promise<void>): Promise<void> {
    const { records } = this.#context;
    const values = volumes.flatMap((name) => {
      const plugin = readVolume(records, stack, name)?.plugin;
      return plugin === undefined ? [] : Object.values(decryptOptions(this.#context, stack, name, plugin));
    });
    try {
      await start();
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      const masked = maskOptions(error.message, values);
      throw masked === error.message ? error : new ShoalError(error.code, verbatim(masked));
    }
  }

  async #poll(driver: string, signal: AbortSignal): Promise<Result> {
    if (!allowedPlugins(this.#context.records).includes(driver)) return this.#forget(driver);
    try {
      if ((await this.#probe(driver, signal)) === 'ready') await this.#checkMounts(driver, signal);
    } catch (error) {
      // The host already reports that Docker is down.
      if (!(error instanceof ShoalError)) throw error;
    }
    return { requeueAfterMs: PROBE_EVERY_MS };
  }

  /** A plugin that has crashed and restarted responds again, but the containers keep its dead mounts. */
  async #checkMounts(driver: string, signal: AbortSignal): Promise<void> {
    const { engine, hostRecordChanged } = this.#context;
    const ids = (await engine.findDisconnected(driver, signal)).map(shortIdOf).sort().slice(0, DISCONNECTED_MAX);
    if (ids.join() === (this.#disconnected.get(driver) ?? []).join()) return;
    this.#disconnected.set(driver, ids);
    hostRecordChanged();
  }

  async #probe(driver: string, signal: AbortSignal): Promise<PluginState> {
    const { engine, events, hostId, name: host, hostRecordChanged } = this.#context;
    const state = await engine.probeVolumePlugin(driver, signal);
    signal.throwIfAborted();
    const before = this.#states.get(driver);
    if (state === before) return state;
    this.#states.set(driver, state);
    hostRecordChanged();
    // It is normal for a host not to have a plugin.
    if (state !== 'ready' && (before !== undefined || state === 'unresponsive'))
      events.record({
        kind: 'volume-plugin.failed',
        message: pluginFailure(state, driver, host),
        host: hostId,
      });
    else if (before !== undefined)
      events.record({
        kind: 'volume-plugin.ready',
        message: msg('volumes.event-plugin-ready', { driver, host }),
        host: hostId,
      });
    return state;
  }

  #forget(driver: string): void {
    this.#disconnected.delete(driver);
    if (this.#states.delete(driver)) this.#context.hostRecordChanged();
  }
}
