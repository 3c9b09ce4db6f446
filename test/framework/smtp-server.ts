import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { SendMail } from '../../agent/health/notifications/send-mail.ts';

type SmtpSettings = Parameters<SendMail>[0];

const LOGIN = { username: 'shoal', password: 'correct "horse" $täple' };

export interface ReceivedMail {
  readonly to: readonly string[];
  readonly subject: string;
  readonly text: string;
  /** The names of the headers, in lower case. */
  readonly headers: readonly string[];
  readonly isEncrypted: boolean;
}

interface Options {
  /** Default: starttls. */
  readonly security?: SmtpSettings['security'];
  /** Default: true. */
  readonly hasLogin?: boolean;
  /** A process in whose network namespace the server listens, at `ip`. Default: loopback. */
  readonly pid?: string;
  readonly ip?: string;
}

/** Debian's aiosmtpd, with a self-signed certificate. It refuses recipients whose address starts with `unknown`, and answers the subject `Reply TEXT` with TEXT. */
export class SmtpServer implements AsyncDisposable {
  readonly mails: ReceivedMail[] = [];
  readonly #options: Required<Omit<Options, 'pid'>> & Options;
  readonly #folder = mkdtempSync(join(tmpdir(), 'shoal-smtp-'));
  #child: ChildProcess | undefined;
  #port = 0;

  private constructor(options: Options) {
    this.#options = { security: 'starttls', hasLogin: true, ip: '127.0.0.1', ...options };
    const args = `req -x509 -nodes -days 2 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=smtp.test -keyout server.key -out server.pem -addext subjectAltName=IP:${this.#options.ip}`;
    execFileSync('openssl', args.split(' '), { cwd: this.#folder, stdio: 'pipe' });
  }

  static async start(options: Options = {}): Promise<SmtpServer> {
    const server = new SmtpServer(options);
    await server.resume();
    return server;
  }

  /** The body of `putSmtp` for this server. */
  get settings(): SmtpSettings & { readonly caPem: string } {
    const { ip: host, security, hasLogin } = this.#options;
    const caPem = readFileSync(join(this.#folder, 'server.pem'), 'utf8');
    return { host, port: this.#port, security, from: 'shoal@example.com', caPem, ...(hasLogin && LOGIN) };
  }

  /** Listens again after `stop`, on the same port. */
  async resume(): Promise<void> {
    const { pid, ip, security, hasLogin } = this.#options;
    const config = JSON.stringify({ ip, port: this.#port, security, ...(hasLogin && { login: LOGIN }) });
    const enter = pid === undefined ? [] : ['nsenter', '-t', pid.trim(), '-n', '--'];
    const script = join(import.meta.dirname, 'smtp-server.py');
    const child = spawn('env', [...enter, '/usr/bin/python3', script, config], { cwd: this.#folder });
    this.#child = child;
    let errors = '';
    child.stderr.on('data', (chunk) => {
      errors += chunk;
    });
    this.#port = await new Promise<number>((done, fail) => {
      child.once('close', () => fail(new Error(`aiosmtpd has ended: ${errors}`)));
      createInterface(child.stdout).on('line', (line) =>
        line.startsWith('{') ? this.mails.push(JSON.parse(line)) : done(Number(line)),
      );
    });
  }

  /** Ends the server, so that connections are refused. `mails` is complete afterwards. */
  async stop(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child?.kill()) await once(child, 'close');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    rmSync(this.#folder, { recursive: true });
  }
}
