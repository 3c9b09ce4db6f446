import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { Container, DockerHost, Labels, Mount, Network } from '../../../../agent/cli/adopt/docker-host.ts';
import { planProject } from '../../../../agent/cli/adopt/plan-project.ts';
import { describePlan } from '../../../../agent/cli/adopt/print-plan.ts';
import { projectsOf } from '../../../../agent/cli/adopt/projects.ts';
import { adoptableOf } from '../../../../agent/cli/adopt/surroundings.ts';
import { diskFiles } from '../../../../agent/cli/disk-files.ts';

/** What every image of the fixtures sets. */
const IMAGE_CONFIG = { Env: ['PATH=/bin'], Cmd: ['serve'], Labels: { maintainer: 'someone' } };
export const DIGEST = `sha256:${'d'.repeat(64)}`;

export interface ContainerOptions {
  readonly image?: string;
  readonly env?: readonly string[];
  readonly command?: readonly string[];
  readonly labels?: Labels;
  /** As `SOURCE:TARGET[:ro]`. A source without a slash is a volume. */
  readonly mounts?: readonly string[];
  /** As `[ADDRESS:]PUBLISHED:TARGET`. */
  readonly ports?: readonly string[];
  readonly networks?: readonly string[];
  readonly hostConfig?: Container['HostConfig'];
}

function mountOf(text: string): Mount {
  const [source = '', Destination = '', mode] = text.split(':');
  const volume = { Type: 'volume', Name: source, Source: `/var/lib/docker/volumes/${source}/_data` };
  return { ...(source.startsWith('/') ? { Type: 'bind', Source: source } : volume), Destination, RW: mode !== 'ro' };
}

/** Describes a running container as `docker inspect` does. */
export function container(name: string, options: ContainerOptions = {}): Container {
  const { image = 'app:1', env = [], command, labels, mounts = [], ports = [], networks = [] } = options;
  const bindings = ports.map((port) => /^(?:(.+):)?(\d+):(\d+)$/.exec(port) ?? []);
  return {
    Id: Buffer.from(name).toString('hex').padEnd(64, '0'),
    Name: name,
    // Later than the files of a test, which it has therefore not written.
    Created: '2100-01-01T00:00:00Z',
    Image: `id-of-${image}`,
    State: { Running: true, Pid: 1, ExitCode: 0 },
    Config: {
      Image: image,
      Env: [...IMAGE_CONFIG.Env, ...env],
      Cmd: command ?? IMAGE_CONFIG.Cmd,
      Labels: { ...IMAGE_CONFIG.Labels, ...labels },
    },
    HostConfig: { RestartPolicy: { Name: 'always' }, ...options.hostConfig },
    Mounts: mounts.map(mountOf),
    NetworkSettings: {
      Ports: Object.fromEntries(
        bindings.map(([, HostIp = '', HostPort = '', target]) => [`${target}/tcp`, [{ HostIp, HostPort }]]),
      ),
      Networks: Object.fromEntries(networks.map((network) => [network, {}])),
    },
  };
}

/** Returns the labels that Docker Compose gives a container. */
export const composed = (project: string, service: string, directory: string, file = 'compose.yaml'): Labels => ({
  'com.docker.compose.project': project,
  'com.docker.compose.service': service,
  'com.docker.compose.container-number': '1',
  'com.docker.compose.project.working_dir': directory,
  'com.docker.compose.project.config_files': join(directory, file),
});

/** Writes files to a folder that lasts as long as the test, and returns its path. */
export function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-adopt-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  return folder;
}

/** Describes an engine with these containers, whose images were all pulled. */
export function hostWith(containers: readonly Container[], rest: Partial<DockerHost> = {}): DockerHost {
  const names = new Set(containers.flatMap(({ NetworkSettings }) => Object.keys(NetworkSettings.Networks)));
  const network = (Name: string): Network => {
    return { Id: Name, Name, Driver: 'bridge', Internal: false, Attachable: false, Labels: {}, Options: {} };
  };
  const imageOf = ({ Image, Config }: Container) =>
    [Image, { Config: IMAGE_CONFIG, RepoDigests: [`${Config.Image.replace(/:.*/, '')}@${DIGEST}`] }] as const;
  const images = new Map(containers.map(imageOf));
  return { containers, images, networks: [...names].map(network), volumes: new Map(), changes: new Map(), ...rest };
}

/** Plans every project that `shoal adopt` would list, by the name of its stack. */
export function plansOf(host: DockerHost, edited?: Readonly<Record<string, string>>) {
  const projects = projectsOf(host, diskFiles);
  const surroundings = { host, projects, adopted: [], routedNames: [] };
  const plans = projects
    .filter((project) => adoptableOf(project).length > 0)
    .map((project) => {
      const plan = planProject(surroundings, project, { stack: project.stack, routes: [], edited });
      const files = (plan.request.compose.entries ?? []).map(({ path, contentBase64 = '' }) => [
        path,
        atob(contentBase64),
      ]);
      const { notices, ...listed } = describePlan(plan);
      return {
        ...listed,
        notices: notices.map(({ level, detail }) => `${level}: ${detail}`).join('\n'),
        request: plan.request,
        files: Object.fromEntries(files) as Record<string, string>,
        /** All that the list shows. */
        text: JSON.stringify(describePlan(plan)),
      };
    });
  return Object.fromEntries(plans.map((plan) => [plan.stack, plan]));
}
