import { expect, it } from 'vitest';
import {
  type ArchitectureFacts,
  chooseArchitecture,
} from '../../../../agent/stacks/builds/core/choose-architecture.ts';

const host = (arch: string, { runsApp = false, takesContainers = true, emulates = '' } = {}) => ({
  labels: { os: 'linux', arch, emulates },
  runsApp,
  takesContainers,
});
const mixed = [host('amd64'), host('arm64'), host('arm64')];

it.each<[string, Partial<ArchitectureFacts>, string | undefined]>([
  ['most hosts', {}, 'arm64'],
  ['the hosts that are up', { suitable: [host('amd64', { takesContainers: false }), host('arm64')] }, 'arm64'],
  [
    'the host that runs the app',
    { suitable: [...mixed, host('riscv64', { runsApp: true })], buildable: ['arm64', 'riscv64'] },
    'riscv64',
  ],
  ['the image of an app that is stopped', { platforms: ['linux/amd64'] }, 'amd64'],
  ['the hosts that can build', { buildable: ['amd64'] }, 'amd64'],
  ["the app's hosts, even if none builds", { suitable: [host('arm64')], buildable: ['amd64'] }, 'arm64'],
  ['what its hosts emulate', { suitable: [host('arm64', { emulates: 'amd64' })], buildable: ['amd64'] }, 'amd64'],
  [
    'a constraint that no host meets yet',
    { suitable: [], constraints: [{ label: 'arch', op: '==', values: ['arm64'] }] },
    'arm64',
  ],
  ['nothing, if no host suits the app', { suitable: [] }, undefined],
])('follows %s', (_name, facts, expected) => {
  const usual = { suitable: mixed, constraints: [], platforms: [], buildable: ['amd64', 'arm64'] };
  expect(chooseArchitecture({ ...usual, ...facts })).toBe(expected);
});
