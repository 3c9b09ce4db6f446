import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';

export interface OnDemandOptions<T> {
  start(): Promise<T>;
  /** Stops the service if it can, and returns whether it did. No call is in progress meanwhile. */
  stopIfIdle(service: T): Promise<boolean>;
  /** How long the service keeps running after its last use. */
  readonly idleMs: number;
}

/** Runs a service only while it is used. Calls reach it in the order in which they were made. */
export class OnDemand<T> {
  readonly #options: OnDemandOptions<T>;
  /** The service, if it runs after the starts and stops that have been queued. It never rejects. */
  #service: Promise<T | undefined> = Promise.resolve(undefined);
  #calls = 0;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(options: OnDemandOptions<T>) {
    this.#options = options;
  }

  /** Starts the service if necessary, and keeps it running until `call` has ended. @throws ShoalError not-ready after `close` */
  use<R>(call: (service: T) => Promise<R>): Promise<R> {
    if (this.#isClosed) return Promise.reject(stopped());
    const started = this.#service.then((service) => service ?? this.#options.start());
    this.#service = started.catch(() => undefined);
    return this.#counted(started.then(call)).finally(() => this.#stopLater());
  }

  /** Passes the service to `call` only if it runs. This does not count as a use. @throws ShoalError not-ready after `close` */
  peek<R>(call: (service: T | undefined) => R | Promise<R>): Promise<R> {
    return this.#isClosed ? Promise.reject(stopped()) : this.#counted(this.#service.then(call));
  }

  /** Refuses further calls. Returns the service if it runs, for the caller to stop. */
  close(): Promise<T | undefined> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    return this.#service;
  }

  #counted<R>(call: Promise<R>): Promise<R> {
    this.#calls += 1;
    return call.finally(() => {
      this.#calls -= 1;
    });
  }

  #stopLater(): void {
    if (this.#isClosed) return;
    this.#timer = this.#timer?.refresh() ?? setTimeout(() => this.#stop(), this.#options.idleMs).unref();
  }

  #stop(): void {
    this.#service = this.#service.then(async (service) => {
      if (service === undefined) return undefined;
      if (this.#calls === 0 && (await this.#options.stopIfIdle(service).catch(() => false))) return undefined;
      this.#stopLater();
      return service;
    });
  }
}

const stopped = () => new ShoalError('not-ready', msg('registry.thread-stopped'));
