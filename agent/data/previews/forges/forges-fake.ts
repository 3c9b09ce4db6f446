import type { ForgeType } from '../../../../protocol/schemas/data/preview.ts';
import type { CommitStatus, PullRequest } from '../core/pull-request.ts';
import type { ForgeError, ForgeRepository, Forges, ForgeWebhook } from './forges.ts';

/** A Gitea in memory, whose repositories all have the same pull requests. */
export class FakeForges implements Forges {
  readonly pullRequests = new Map<number, PullRequest>();
  /** Oldest first. */
  readonly statuses: CommitStatus[] = [];
  readonly webhooks = new Map<string, string>();
  /** While it is set, every request fails with it. */
  failure: ForgeError | undefined;
  listedMax = 500;
  requests = 0;

  async detect(): Promise<ForgeType> {
    this.#receive();
    return 'gitea';
  }

  async listPullRequests(_repository: ForgeRepository, branch: string) {
    this.#receive();
    const open = [...this.pullRequests.values()].filter((each) => each.isOpen && each.branch === branch).reverse();
    return { items: open.slice(0, this.listedMax), isPartial: open.length > this.listedMax };
  }

  async getPullRequest(_repository: ForgeRepository, number: number) {
    this.#receive();
    return this.pullRequests.get(number);
  }

  async setStatus(_repository: ForgeRepository, status: CommitStatus): Promise<void> {
    this.#receive();
    this.statuses.push(status);
  }

  async addWebhook(_repository: ForgeRepository, { url, secret }: ForgeWebhook): Promise<void> {
    this.#receive();
    this.webhooks.set(url, secret);
  }

  #receive(): void {
    this.requests++;
    if (this.failure !== undefined) throw this.failure;
  }
}
