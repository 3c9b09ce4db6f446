/** Tests what install.sh refuses on a host that has Shoal, or has kept its data. No service runs, and the agent is a stub. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isOlderVersion } from '../../../../protocol/fleet/is-older-version.ts';
import { problemOf } from '../../../../protocol/foundation/problem.ts';
import { msg } from '../../../../protocol/messages/message.ts';

const INSTALLER = resolve(import.meta.dirname, '../../../../install.sh');
const SKIPPED_STEPS =
  'check_machine take_lock read_token remove_upgrader service_remove remove_ports remove_network_services close_firewall undo_apt_setup purge sleep';
/** An installation ends with "accepted" where it would start to change the machine. */
const STUBS = `${SKIPPED_STEPS.replaceAll(/\w+/g, '$&() { :; };')}
  id() { echo 0; }; socket_get() { :; }; local_shoal() { false; }; check_network_settings() { say accepted; exit; }
  SOURCE=$PWD/release PLATFORM=linux-x64`;

const only = (step: string) => `install_all() { ${step}; }`;
const accepted = { status: 0, output: 'accepted\n' };
const failure = (pattern: RegExp) => ({ status: 1, output: expect.stringMatching(pattern) });

/** Creates a member that runs one version, and an unpacked release of another. */
function memberWith(installed: string, release = installed) {
  const root = mkdtempSync(join(tmpdir(), 'shoal-installed-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };
  const remove = (path: string) => rmSync(join(root, path), { force: true, recursive: true });
  const manifest = (version: string) => JSON.stringify({ version, id: version, platform: 'linux-x64' }, undefined, 2);
  const link = (name: string, version: string) => {
    write(`opt/shoal/${version}/release.json`, manifest(version));
    remove(`opt/shoal/${name}`);
    symlinkSync(join(root, 'opt/shoal', version), join(root, 'opt/shoal', name));
  };
  for (const name of ['current', 'healthy']) link(name, installed);
  write('release/release.json', manifest(release));
  write('etc/shoal/member', '');
  write('var/lib/shoal/mesh.json', '{"format":2,"mesh":"abc","name":"h1"}');
  /** `setup` is shell code that runs before the command. */
  const run = (line: string, setup = ':') => {
    const script = readFileSync(INSTALLER, 'utf8')
      .replaceAll(/ (PREFIX|ETC|STATE|LINK)=/g, ` $1=${root}`)
      .replace(/^ {2}CLEANUP=.*\n/m, (start) => `${start}${STUBS}\n${setup}\n`);
    const args = ['-c', script, INSTALLER, ...line.split(' ')];
    const env = { PATH: process.env.PATH, INSTALL_SHOAL_READY_SECONDS: '1' };
    const { status, stdout, stderr } = spawnSync('/bin/sh', args, { cwd: root, env, encoding: 'utf8' });
    return { status, output: stdout + stderr };
  };
  return { write, remove, link, run };
}

describe('an older version', () => {
  const refused = failure(/^error: version 0.4.0 is older than 0.4.1.*\nnext: .*--allow-downgrade/);

  it.for(['install', 'upgrade', '--dry-run', '--join'])('is refused by %s until the user confirms it', (line) => {
    const host = memberWith('0.4.1', '0.4.0');
    expect(host.run(line)).toEqual(refused);
    expect(host.run(`${line} --allow-downgrade`)).toEqual(accepted);
  });

  it('is refused after an uninstall that kept the data', () => {
    const host = memberWith('0.4.1', '0.4.0');
    expect(host.run('uninstall --yes')).toMatchObject({ status: 0 });
    expect(host.run('install')).toEqual(refused);
  });

  it('is accepted in both steps of a mesh upgrade', () => {
    const host = memberWith('0.4.1', '0.4.0');
    expect(host.run('upgrade', 'INSTALL_SHOAL_TRIAL=true')).toEqual(accepted);
    host.link('current', '0.4.0');
    expect(host.run('upgrade')).toEqual(accepted);
  });

  it('is accepted in a rollback', () => {
    const host = memberWith('0.4.0');
    host.link('current', '0.4.1');
    expect(host.run('upgrade')).toEqual(accepted);
  });

  it('is accepted by a host that enters a mesh', () => {
    const host = memberWith('0.4.1', '0.4.0');
    expect(host.run('--rejoin')).toEqual(accepted);
    host.remove('var/lib/shoal');
    expect(host.run('--join')).toEqual(accepted);
  });

  it('is the same for the installer as for the agents', () => {
    const versions = '0.4.0-dev 0.4.0-rc.2 0.4.0-rc.10 0.4.0 0.4.0+build 0.4.1 0.9.0 0.10.0 1.0.0'.split(' ');
    const pairs = versions.flatMap((a) => versions.map((b) => [a, b] as const));
    const lines = pairs.map(([a, b]) => `! is_older_version ${a} ${b} || say ${a} ${b}`);
    const expected = pairs.filter(([a, b]) => isOlderVersion(a, b)).map(([a, b]) => `${a} ${b}\n`);
    expect(memberWith('1').run('install', `${lines.join('\n')}; exit`).output).toBe(expected.join(''));
  });
});

describe('the pinned key', () => {
  const keyOf = (letter: string) => `RWQ${letter.repeat(53)}`;
  const [PINNED, BUNDLED, FOREIGN] = [keyOf('P'), keyOf('B'), keyOf('F')];
  const agentWith = (key: string) => `local_shoal() { say '{"publicKey": "${key}"}'; }`;

  function memberWithKeys() {
    const host = memberWith('0.4.0', '0.4.1');
    host.write('opt/shoal/0.4.0/release.pub', BUNDLED);
    host.write('release/release.pub', FOREIGN);
    const requiredKey = () =>
      host.run('install', `unverified() { say "$required_key"; }; ${only('choose_target; verify_release .')}`).output;
    return { ...host, requiredKey };
  }

  it.for([
    ['that the agent names', agentWith(PINNED), PINNED],
    ['of the installed release, if the agent is down', ':', BUNDLED],
  ] as const)('after an uninstall is the one %s', ([, agent, key]) => {
    const host = memberWithKeys();
    expect(host.run('uninstall --yes', agent)).toMatchObject({ status: 0 });
    expect(host.requiredKey()).toBe(`${key}\n`);
  });

  it('is the one that the agent last named, while it is down', () => {
    const host = memberWithKeys();
    host.run('install', `${agentWith(PINNED)}; ${only('save_pinned_key')}`);
    expect(host.requiredKey()).toBe(`${PINNED}\n`);
    host.run('uninstall --yes');
    expect(host.requiredKey()).toBe(`${PINNED}\n`);
  });

  it('follows the installed release on a worker, which cannot be asked', () => {
    const host = memberWithKeys();
    host.write('var/lib/shoal/mesh.json', '{"format":2,"mesh":"abc","name":"h1","isWorker":true}');
    host.write('etc/shoal/release.pub', PINNED);
    host.run('uninstall --yes');
    expect(host.requiredKey()).toBe(`${BUNDLED}\n`);
  });
});

describe('a host that was removed from its mesh', () => {
  const notReady = (code: 'hosts.not-ready-evicted' | 'hosts.not-ready-syncing') =>
    `say 'HTTP/1.1 503 Service Unavailable'; say '${JSON.stringify(problemOf('not-ready', msg(code)))}'`;
  const EVICTED = notReady('hosts.not-ready-evicted');
  const MEMBER = "say 'x-shoal-view: 2/2'";
  const START = `service_is_running() { false; }; service_restart() { :; }; has_systemd() { :; }; ${only('start_agent')}`;
  const refused = failure(/error: this host was removed from its mesh.*\nnext: .*uninstall --purge.*\n$/);

  it.for(['install', 'upgrade', '--join'])('is refused by %s before any change', (line) => {
    expect(memberWith('0.4.0', '0.4.1').run(line, `socket_get() { ${EVICTED}; }`)).toEqual(refused);
  });

  it('can rejoin a restored mesh', () => {
    expect(memberWith('0.4.0').run('--rejoin', `socket_get() { ${EVICTED}; }`)).toEqual(accepted);
  });

  it('is refused without a rollback if its agent was down', () => {
    const setup = `socket_get() { ${EVICTED}; }; FALLBACK=old TARGET=new; ${START}`;
    expect(memberWith('0.4.0').run('--join', setup)).toEqual(refused);
  });

  it('differs from one that is not ready for another reason, which is printed as text', () => {
    const setup = `socket_get() { ${notReady('hosts.not-ready-syncing')}; }; ${START}`;
    expect(memberWith('0.4.0').run('install', setup)).toEqual(failure(/not ready after 1 seconds: [^{]*$/));
  });

  it('can be purged before it has learned of its removal', () => {
    const agent = `socket_get() { ${MEMBER}; [ ! -e waited ] || say 'x-shoal-removed: true'; }; sleep() { touch waited; }`;
    expect(memberWith('0.4.0').run('uninstall --purge --yes', agent)).toMatchObject({ status: 0 });
  });

  it('differs from a member, which cannot be purged', () => {
    const agent = `socket_get() { ${MEMBER}; }; wait_for() { shift; "$@"; }`;
    expect(memberWith('0.4.0').run('uninstall --purge --yes', agent)).toEqual(failure(/is still a member/));
  });
});
