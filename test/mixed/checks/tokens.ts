// Whenever the mesh has settled, each API token that users have created is sent to every member:
//
// - It is rejected if it was revoked, or if its user or team was removed after all members knew the token.
// - It is accepted if no such request can have met it.
// - Otherwise either is right, but all members must agree.

import { buildRequest, type RouteName, type UntypedRequest } from '../../../protocol/api-client.ts';
import type { CreatedAccessToken } from '../../../protocol/schemas/foundation/user.ts';
import { isAccepted, isRefused, type Reply } from '../client.ts';
import { SPREAD_MS } from '../mesh-state.ts';
import type { Run } from '../run.ts';

const INVARIANT = 'tokens end on request';
/** A token is not sent this close to its expiry, where its use would be a problem. */
const EXPIRY_MARGIN_MS = 15 * 86_400_000;

interface Write {
  readonly sentMs: number;
  answeredMs: number;
  reply?: Reply;
}

/** A request that ends tokens. `target` is `token ID`, `user NAME` or `team NAME`. */
interface Ending extends Write {
  readonly target: string;
}

interface Issued extends Write {
  readonly token: CreatedAccessToken;
}

function targetOf(route: RouteName, { params }: UntypedRequest): string | undefined {
  const { accessToken, user, team } = (params ?? {}) as Readonly<Record<string, string>>;
  if (route === 'revokeAccessToken') return `token ${accessToken}`;
  if (route === 'deleteUser') return `user ${user}`;
  return route === 'deleteTeam' ? `team ${team}` : undefined;
}

function ownerOf({ user, team }: CreatedAccessToken): string | undefined {
  if (user !== undefined) return `user ${user}`;
  return team === undefined ? undefined : `team ${team}`;
}

/** Keeps its own record of the API tokens that users have created, and of the requests that end them. */
export class TokenWatch {
  readonly #run: Run;
  readonly #issued: Issued[] = [];
  readonly #endings: Ending[] = [];

  constructor(run: Run) {
    this.#run = run;
  }

  /** Notes a request that is about to be sent. Call the result with its reply. */
  note(route: RouteName, request: UntypedRequest): (reply: Reply) => void {
    const { world } = this.#run;
    const write: Write = { sentMs: world.nowMs(), answeredMs: Number.POSITIVE_INFINITY };
    const target = targetOf(route, request);
    if (target !== undefined) this.#endings.push(Object.assign(write, { target }));
    return (reply) => {
      Object.assign(write, { reply, answeredMs: world.nowMs() });
      if (route === 'createAccessToken' && isAccepted(reply))
        this.#issued.push({ ...write, token: reply.body as CreatedAccessToken });
    };
  }

  /** Sends each token to every member. It ignores the responses if a write or a fault comes between. */
  async look(): Promise<void> {
    const { mesh, members, journal, world } = this.#run;
    const { epoch } = mesh;
    for (const issued of this.#issued) {
      const { name, type, token, expiresAt } = issued.token;
      if (expiresAt !== undefined && Date.parse(expiresAt) < world.nowMs() + EXPIRY_MARGIN_MS) continue;
      const statuses = await Promise.all(members.map((host) => this.#statusOf(token, host)));
      if (epoch !== mesh.epoch) return;
      const wanted = this.#wantedStatusOf(issued);
      if (wanted !== undefined) journal.count(`token ${wanted === 200 ? 'accepted' : 'rejected'} by every member`);
      if (statuses.every((status) => status === (wanted ?? statuses[0]))) continue;
      const kind = `${type} token must get ${wanted ?? 'one response'}`;
      journal.fail(INVARIANT, kind, `${members.join(', ')} respond to ${name} with ${statuses.join(', ')}`);
    }
  }

  async #statusOf(token: string, host: string): Promise<number | undefined> {
    const { method, path } = buildRequest('getMe', {});
    const headers = { authorization: `Bearer ${token}` };
    return (await this.#run.world.send(host, { method, path, headers, body: undefined }))?.status;
  }

  #wantedStatusOf(issued: Issued): 200 | 401 | undefined {
    const { mesh } = this.#run;
    const own = `token ${issued.token.id}`;
    const owner = ownerOf(issued.token);
    const endings = this.#endings.filter(
      ({ target, reply, answeredMs }) =>
        (target === own || target === owner) &&
        !(reply !== undefined && isRefused(reply)) &&
        mesh.knownToAllMs(answeredMs) >= issued.sentMs,
    );
    const hasEnded = endings.some(
      (ending) =>
        this.#isKept(ending) && (ending.target === own || ending.sentMs >= mesh.knownToAllMs(issued.answeredMs)),
    );
    if (hasEnded) return 401;
    // Both sides of a partition can create a user or a team of one name, and then one of them loses.
    const hasRival = owner !== undefined && !mesh.wasHealthy(issued.sentMs, issued.answeredMs + SPREAD_MS);
    return endings.length === 0 && !hasRival && this.#isKept(issued) ? 200 : undefined;
  }

  /** Checks that a write was accepted, and cannot have been lost with the only host that had it. */
  #isKept({ reply, sentMs, answeredMs }: Write): boolean {
    const { lost, mesh } = this.#run;
    return reply !== undefined && isAccepted(reply) && (lost.size === 0 || mesh.wasHealthy(sentMs, answeredMs));
  }
}
