import type { CreateContainer } from '../../agent/foundation/docker/engine.ts';
import type { ProxyRoute } from '../../agent/traffic/ingress/core/proxy-state.ts';
import type { BackupTargetValues } from '../../protocol/schemas/data/backup-target.ts';
import type { OldContainer } from '../../protocol/schemas/fleet/adoption.ts';

export interface HttpRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Uint8Array | undefined;
}

export interface HttpResponse {
  readonly status: number;
  readonly text: string;
  /** Replaces the text of a download. */
  readonly file?: Uint8Array;
}

export const responseOf = (status: number, type: string | undefined, body: Buffer): HttpResponse =>
  /^application\/(?!.*json)/.test(type ?? '') ? { status, text: '', file: body } : { status, text: body.toString() };

/** What a client writes to: the HTTP route of an app, or the address of a database. */
export interface Target {
  readonly stack: string;
  readonly app: string;
  /** Absent for a database. */
  readonly domain?: string;
}

/** An app's acknowledgement of a row. */
export interface Answer {
  readonly stack: string;
  readonly app: string;
  readonly replica: number;
  readonly release: string;
  /** The lines in its volume, including the new one. Absent if it has no volume. */
  readonly rows?: string | undefined;
}

/** A container, as its Docker engine sees it. */
export interface DockerContainer {
  readonly host: string;
  readonly engineId: string;
  readonly labels: Readonly<Record<string, string>>;
  /** A paused container counts as running. */
  readonly isRunning: boolean;
  /** It runs, but its health check has not passed yet. */
  readonly isStarting?: boolean;
  /** Changes with each start. Empty before the first. */
  readonly startedAt: string;
  /** Its variable `RELEASE`. */
  readonly release: string;
  /** The Docker volume that it mounts. */
  readonly volume?: string | undefined;
  /** What Docker was asked to create, where the world can read it. */
  readonly request?: Pick<CreateContainer, 'image' | 'options' | 'priority'>;
}

interface DockerVolume {
  readonly host: string;
  readonly name: string;
  readonly rows: string;
}

export interface HostFault {
  readonly kind: 'power-cut' | 'kill-agent' | 'stop-agent' | 'kill-engine' | 'freeze' | 'full-disk';
  readonly host: string;
}

/** Something that goes wrong until it is undone. */
export type Fault =
  | HostFault
  | { readonly kind: 'partition' | 'one-way'; readonly from: readonly string[]; readonly to: readonly string[] }
  | { readonly kind: 'lose-messages'; readonly host: string; readonly percent: number }
  | { readonly kind: 'delay-messages' | 'step-clock'; readonly host: string; readonly ms: number }
  | { readonly kind: 'crash-after'; readonly host: string; readonly count: number; readonly of: 'writes' | 'calls' };

/** Receives what a world notices by itself. */
export interface Witness {
  /** One entry of an agent's log. */
  log(host: string, level: string, text: string): void;
  /** Something that never happens in a correct product, such as an unhandled rejection. */
  defect(kind: string, detail: string): void;
  /** A host goes down because Shoal asked for it. Call the result when it is back. */
  reboots(host: string): () => void;
}

/** The containers that users run without Shoal. Each belongs to its own Compose project, and has one volume. */
export interface OldProjects {
  /** Returns undefined if the engine is down. */
  run(host: string, project: string): Promise<(OldContainer & { readonly volume: string }) | undefined>;
  list(): readonly (Pick<DockerContainer, 'host' | 'isRunning' | 'volume'> & { readonly project: string })[];
  /** Removes them with their volumes. */
  removeAll(): Promise<void>;
}

/** A mesh with everything around it. The users and the checks know nothing else, so they run on simulated and on real hosts. */
export interface World extends AsyncDisposable {
  readonly adminToken: string;
  readonly backupTarget: Partial<BackupTargetValues>;
  /** Only a simulated world has them. */
  readonly oldProjects?: OldProjects;
  /** The true time of day. */
  nowMs(): number;
  /** Never resolves once the world is disposed of, which ends all users and checks. */
  sleep(ms: number): Promise<void>;
  /** Lets time pass at once, as if all hosts were suspended. Only in a simulated world. */
  jump?(ms: number): Promise<void>;
  /** Sends a request to a member's API. Returns undefined if there is no response. */
  send(host: string, request: HttpRequest): Promise<HttpResponse | undefined>;
  /** Writes a row through the ingress or the network of a host. Returns undefined if it is not acknowledged. */
  write(host: string, target: Target, row: string): Promise<Answer | undefined>;
  /** Pushes the test app as `docker push` does, and returns whether the registry accepted it. */
  pushImage(host: string, token: string, repository: string, tag: string, variant?: ImageVariant): Promise<boolean>;
  /** Returns the digest that such a push has. Only a simulated world has variants. */
  digestOf?(variant: ImageVariant): string;
  /** Gives each upstream tag of PostgreSQL a new digest. Only a simulated world has that registry. */
  publishPostgres?(build: string): void;
  /** Counts the requests with which Shoal has pushed to another registry. Only a simulated world has such registries. */
  pushesTo?(url: string): number;
  gitUrlOf(repository: string): string;
  tag(repository: string, name: string, commit: string): void;
  /** Commits to `main`, or to a pull request, which it opens. Returns the commit. */
  commit(repository: string, files: Readonly<Record<string, string>>, pullRequest?: PullRequest): string;
  closePullRequest(number: number): void;
  /** Joins a host of `newcomersOf` through a member, and starts its agent. Returns false if it was not admitted. Only in a simulated world. */
  join?(host: string, via: string, token: string): Promise<boolean>;
  /** Returns the function that undoes the fault. */
  inject(fault: Fault): Promise<() => Promise<void>>;
  containers(): Promise<readonly DockerContainer[]>;
  volumes(): Promise<readonly DockerVolume[]>;
  /** Returns the keys in a member's catalog, where the world can read them. */
  catalogKeys(host: string): readonly string[];
  /** Counts the changes of all catalogs, without those of events and other traces of a request. Only where the world can read them. */
  readonly catalogChanges?: number;
  /** Returns what a member's proxy serves, where the world can read it. */
  proxyRoutes(host: string): readonly ProxyRoute[];
}

/** Tells an image of the test app from the others. Without an architecture, it runs on any host. */
export interface ImageVariant {
  readonly name: string;
  readonly architecture?: string;
}

export interface PullRequest {
  readonly number: number;
  readonly isFork: boolean;
}
