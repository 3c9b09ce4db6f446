import { globSync, mkdirSync, readFileSync, realpathSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Component } from './components.ts';
import { copy, run } from './files.ts';
import type { Platform } from './runtime.ts';

/** The Debian 12 packages in a release, and the files that each contributes to ingress/lib/. */
const PACKAGES: Record<string, readonly string[]> = {
  restic: [],
  nginx: [],
  'libnginx-mod-http-lua': ['ngx_http_lua_module.so'],
  'libnginx-mod-http-ndk': ['ndk_http_module.so'],
  'libnginx-mod-stream': ['ngx_stream_module.so'],
  'lua-cjson': ['5.1/cjson.so'],
  'lua-resty-core': [],
  'lua-resty-lrucache': [],
  'libluajit2-5.1-2': ['libluajit-5.1.so.2'],
  libc6: ['libc.so.6', 'libm.so.6'],
  libcrypt1: ['libcrypt.so.1'],
  'libgcc-s1': ['libgcc_s.so.1'],
  'libpcre2-8-0': ['libpcre2-8.so.0'],
  libpcre3: ['libpcre.so.3'],
  libssl3: ['libssl.so.3', 'libcrypto.so.3'],
  zlib1g: ['libz.so.1'],
};
/** These hold the licence texts to which the other packages refer. */
const LICENSE_PACKAGES = ['base-files', 'gcc-12-base'];

/**
 * Adds the programs that some distributions lack, each with its libraries and loader, so that they run on any Linux. ingress/ is the
 * ingress image: nginx with its Lua and stream modules. restic/ is for hosts without restic 0.14 or later.
 */
export function addDebianPrograms(directory: string, platform: Platform, work: string): Component[] {
  const architecture = platform === 'linux-x64' ? 'amd64' : 'arm64';
  const downloads = join(work, `debian-${architecture}`);
  download(architecture, downloads);
  for (const file of globSync('*.deb', { cwd: downloads })) run('dpkg-deb', ['--extract', file, 'root'], downloads);
  const find = (pattern: string) => {
    const [path] = globSync(pattern, { cwd: downloads }).sort();
    if (path === undefined) throw new Error(`Debian's packages have no ${pattern}`);
    return realpathSync(join(downloads, path));
  };
  const add = (pattern: string, to: string) => copy(find(`root/${pattern}`), join(directory, 'ingress', to));
  add('usr/sbin/nginx', 'bin/nginx');
  add('lib/*/ld-linux-*', 'bin/ld.so');
  for (const name of ['ngx', 'resty']) add(`usr/share/lua/5.1/${name}`, `lua/${name}`);
  for (const name of ['Apache-2.0', 'GPL-2', 'GPL-3', 'LGPL-2.1'])
    add(`usr/share/common-licenses/${name}`, `licenses/${name}`);
  for (const file of Object.values(PACKAGES).flat()) add(`**/${file}`, `lib/${basename(file)}`);
  for (const [name, pattern] of Object.entries({
    restic: 'usr/bin/restic',
    'ld.so': 'lib/*/ld-linux-*',
    'libc.so.6': '**/libc.so.6',
  }))
    copy(find(`root/${pattern}`), join(directory, 'restic', name));
  return Object.keys(PACKAGES).map((name) => {
    const field = (key: string) => run('dpkg-deb', ['--field', find(`${name}_*.deb`), key], downloads).trim();
    const version = field('Version');
    // restic has its Go libraries linked in.
    const linked = field('Built-Using').replace(/.+/, '\nIt contains code of these source packages: $&');
    const copyright = readFileSync(join(downloads, 'root/usr/share/doc', name, 'copyright'), 'utf8');
    return {
      name,
      version,
      purl: `pkg:deb/debian/${name}@${encodeURIComponent(version)}?arch=${field('Architecture')}&distro=debian-12`,
      notice: `Unmodified files from Debian 12. Source code: apt-get source ${name}=${version}${linked}\n\n${copyright}`,
    };
  });
}

/** Downloads from this machine's mirror, with package lists of its own. apt verifies the signatures. */
function download(architecture: string, directory: string): void {
  if (!/^VERSION_CODENAME=bookworm$/m.test(readFileSync('/etc/os-release', 'utf8')))
    throw new Error('nginx and restic can only be added on Debian 12. Build there, or use --no-debian-programs');
  mkdirSync(join(directory, 'lists/partial'), { recursive: true });
  const options = [
    `APT::Architecture=${architecture}`,
    `APT::Architectures=${architecture}`,
    `Dir::State::Lists=${directory}/lists`,
    'Dir::State::Status=/dev/null',
    `Dir::Cache=${directory}`,
    'Acquire::Languages=none',
  ].flatMap((option) => ['-o', option]);
  run('apt-get', ['-qq', ...options, 'update'], directory);
  run('apt-get', ['-qq', ...options, 'download', ...Object.keys(PACKAGES), ...LICENSE_PACKAGES], directory);
}
